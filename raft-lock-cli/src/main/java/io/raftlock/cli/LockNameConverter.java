package io.raftlock.cli;

import io.raftlock.protocol.LockName;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Checks the name of a lock before anything is sent. */
final class LockNameConverter implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
        try {
            LockName _ = new LockName(Arguments.requireUtf8(text));
            return text;
        } catch (IllegalArgumentException invalid) {
            throw new TypeConversionException(invalid.getMessage());
        }
    }
}
