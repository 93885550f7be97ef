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

    /** Appends the reply in version 2 or 3 of the protocol. */
    void write(ByteBuf out, int version);

    record Status(String line) implements Reply {
        @Override
        public void write(ByteBuf out, int version) {
            writeLine(out, '+', oneLine(line));
        }
    }

    record Failure(String line) implements Reply {
        @Override
        public void write(ByteBuf out, int version) {
            writeLine(out, '-', oneLine(line));
        }
    }

    record Int(long value) implements Reply {
        @Override
        public void write(ByteBuf out, int version) {
            writeLine(out, ':', Long.toString(value));
        }
    }

    record Bulk(String value) implements Reply {
        @Override
        public void write(ByteBuf out, int version) {
            writeLine(out, '$', value.length() + "\r\n" + value);
        }
    }

    record Nil() implements Reply {
        @Override
        public void write(ByteBuf out, int version) {
            if (version == 2) {
                writeLine(out, '$', "-1");
            } else {
                writeLine(out, '_', "");
            }
        }
    }

    record Array(List<Reply> elements) implements Reply {
        @Override
        public void write(ByteBuf out, int version) {
            writeLine(out, '*', Integer.toString(elements.size()));
            elements.forEach(element -> element.write(out, version));
        }
    }

    record NilArray() implements Reply {
        @Override
        public void write(ByteBuf out, int version) {
            writeLine(out, version == 2 ? '*' : '_', version == 2 ? "-1" : "");
        }
    }

    /** A message to a subscriber. */
    record Push(List<Reply> elements) implements Reply {
        @Override
        public void write(ByteBuf out, int version) {
            writeLine(out, version == 2 ? '*' : '>', Integer.toString(elements.size()));
            elements.forEach(element -> element.write(out, version));
        }
    }

    /** Several replies to one command. */
    record Several(List<Reply> replies) implements Reply {
        @Override
        public void write(ByteBuf out, int version) {
            replies.forEach(reply -> reply.write(out, version));
        }
    }

    /** A map, as alternating keys and values. */
    record Pairs(List<Reply> elements) implements Reply {
        @Override
        public void write(ByteBuf out, int version) {
            if (version == 2) {
                new Array(elements).write(out, version);
            } else {
                writeLine(out, '%', Integer.toString(elements.size() / 2));
                elements.forEach(element -> element.write(out, version));
            }
        }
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
