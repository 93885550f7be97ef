package io.raftlock.chaos.ledger;

import static io.raftlock.protocol.KeyTransaction.NO_VALUE;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.KeyTransaction.Action;
import io.raftlock.protocol.KeyTransaction.Change;
import io.raftlock.protocol.KeyTransaction.Check;
import io.raftlock.protocol.KeyTransaction.Guard;
import io.raftlock.protocol.KeyTransaction.Step;
import io.raftlock.protocol.KeyTransaction.Test;
import io.raftlock.protocol.LockName;

import java.nio.charset.StandardCharsets;
import java.util.List;

/** The transactions that Redis commands become. A value is the id of a call. */
public final class Transactions {

    private Transactions() {}

    public static KeyTransaction setIfFree(String key, long value, long ttlMillis) {
        return of(
                key,
                List.of(new Test(0, Check.EXISTS, NO_VALUE, 0)),
                new Step(new Guard(0, 1), new Change(0, Action.TAKE, bytes(value), ttlMillis)));
    }

    public static KeyTransaction adopt(String key, long value, long ttlMillis) {
        Change change = new Change(0, Action.ADOPT, bytes(value), ttlMillis);
        return of(key, List.of(), new Step(Guard.ALWAYS, change));
    }

    public static KeyTransaction ifEqual(String key, long value, Action action, long millis) {
        return of(
                key,
                List.of(new Test(0, Check.VALUE_IS, bytes(value), 0)),
                new Step(new Guard(1, 0), new Change(0, action, NO_VALUE, millis)));
    }

    private static KeyTransaction of(String key, List<Test> tests, Step step) {
        return new KeyTransaction(List.of(new LockName(key)), tests, List.of(step), false);
    }

    private static Bytes bytes(long value) {
        return new Bytes(Long.toString(value).getBytes(StandardCharsets.UTF_8));
    }
}
