package io.raftlock.cli;

import io.raftlock.protocol.SessionId;
import io.raftlock.server.config.PrintableText;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a session id in the hexadecimal form that listings show. */
final class SessionIdConverter implements ITypeConverter<SessionId> {
    @Override
    public SessionId convert(String text) {
        try {
            return new SessionId(Long.parseUnsignedLong(text, 16));
        } catch (NumberFormatException invalid) {
            throw new TypeConversionException(
                    "found %s, expected an id such as 7f000: \"raft-lock sessions\" lists them"
                            .formatted(PrintableText.quoted(text)));
        }
    }
}
