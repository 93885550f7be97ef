package io.raftlock.spring.boot;

import org.springframework.asm.Handle;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What the search for calls on {@code this} knows about one slot of the stack or the variables. */
sealed interface Operand {
    /** Returns what is certain about a slot that holds one of two operands. */
    static Operand either(Operand one, Operand other) {
        return one.equals(other) ? one : Plain.UNKNOWN;
    }

    /** Returns whether code can reach the bare bean through this operand. */
    default boolean leadsToBean() {
        return this != Plain.UNKNOWN && !(this instanceof Inner inner && inner.fields.isEmpty());
    }

    enum Plain implements Operand {
        /** The bean itself, as opposed to its proxy. */
        BEAN,
        UNKNOWN
    }

    /** A lambda or a method reference. */
    record Lambda(Handle body, List<Operand> captured) implements Operand {}

    /** An object of a class that is nested in the bean's, with the fields that lead to the bean. */
    final class Inner implements Operand {
        final Class<?> type;
        final Map<String, Operand> fields = new HashMap<>();

        Inner(Class<?> type) {
            this.type = type;
        }
    }
}
