package io.raftlock.cli;

import io.raftlock.protocol.LockName;
import io.raftlock.server.ExitCode;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Checks the name of a lock before anything is sent. */
final class LockNameConverter implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
        try {
            LockName unused = new LockName(Arguments.name(text));
            return text;
        } catch (IllegalArgumentException wrong) {
            throw new TypeConversionException(wrong.getMessage());
        }
    }

    /** The JVM replaces bytes that its locale lacks, which would name another file. */
    static void requireDecoded(String argument) {
        if (argument.indexOf('\uFFFD') >= 0) {
            throw new CommandException(
                    ExitCode.CANNOT_START,
                    "an argument is not valid text in this locale: use UTF-8, and set LC_ALL=C.UTF-8");
        }
    }
}
