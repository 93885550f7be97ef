package io.raftlock.server.redis;

import io.netty.buffer.ByteBuf;

import java.nio.charset.StandardCharsets;
import java.util.List;

/** A reply in RESP, the Redis wire protocol. */
sealed interface Reply {
    Reply OK = new Status("OK");
    Reply NIL = new Nil();

    /** RESP's null array, which is the reply to a transaction whose watched keys have changed. */
    Reply NIL_ARRAY = new NilArray();

    /** Closes the connection in place of a reply. */
    Reply HANG_UP = new Several(List.of());

    record Status(String line) implements Reply {}

    record Failure(String line) implements Reply {}

    record Int(long value) implements Reply {}

    record Bulk(String value) implements Reply {}

    record Nil() implements Reply {}

    record Array(List<Reply> elements) implements Reply {}

    record NilArray() implements Reply {}

    /** A message to a subscriber. */
    record Push(List<Reply> elements) implements Reply {}

    /** Several replies to one command. */
    record Several(List<Reply> replies) implements Reply {}

    /** A map, as alternating keys and values. */
    record Pairs(List<Reply> elements) implements Reply {}

    /** Appends a reply in version 2 or 3 of the protocol. */
    static void write(ByteBuf out, int version, Reply reply) {
        switch (reply) {
            case Status(String line) -> writeLine(out, '+', oneLine(line));
            case Failure(String line) -> writeLine(out, '-', oneLine(line));
            case Int(long value) -> writeLine(out, ':', Long.toString(value));
            case Bulk(String value) -> writeLine(out, '$', value.length() + "\r\n" + value);
            case Nil _, NilArray _ when version != 2 -> writeLine(out, '_', "");
            case Nil _ -> writeLine(out, '$', "-1");
            case NilArray _ -> writeLine(out, '*', "-1");
            case Array(List<Reply> elements) -> writeAggregate(out, version, '*', elements);
            case Push(List<Reply> elements) -> writeAggregate(out, version, '>', elements);
            case Pairs(List<Reply> elements) -> writeAggregate(out, version, '%', elements);
            case Several(List<Reply> replies) -> replies.forEach(each -> write(out, version, each));
        }
    }

    /** Version 2 has only arrays. A map of version 3 counts its pairs. */
    private static void writeAggregate(
            ByteBuf out, int version, char resp3Type, List<Reply> elements) {
        char type = version == 2 ? '*' : resp3Type;
        writeLine(out, type, Integer.toString(type == '%' ? elements.size() / 2 : elements.size()));
        elements.forEach(element -> write(out, version, element));
    }

    private static String oneLine(String text) {
        return text.replace('\r', ' ').replace('\n', ' ');
    }

    private static void writeLine(ByteBuf out, char type, String text) {
        out.writeByte(type);
        out.writeCharSequence(text, StandardCharsets.ISO_8859_1);
        out.writeByte('\r').writeByte('\n');
    }
}
