package io.raftlock.cli;

import io.raftlock.protocol.LockName;

import picocli.CommandLine.ITypeConverter;

/** Checks the name of a lock before anything is sent. */
final class LockNameConverter implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
        return Arguments.parse(Arguments.requireUtf8(text), LockName::new).value();
    }
}
