package io.raftlock.bench.load;

import io.raftlock.harness.host.Daemons;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * The program that started this one, which is at the other end of the standard input. When it is
 * gone this program ends at once, so that no load is left on a machine that nobody measures.
 */
public final class Parent {
    private static final int ORPHANED = 1;

    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    private Parent() {}

    /** Begins to watch it. */
    public static Parent watch() {
        Parent parent = new Parent();
        Daemons.start("parent", parent::read);
        return parent;
    }

    /** Waits for the next line that it writes. */
    public String line() throws InterruptedException {
        return lines.take();
    }

    private void read() {
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                lines.add(line);
            }
        } catch (IOException goneToo) {
            // As at the end of what it wrote.
        }
        Runtime.getRuntime().halt(ORPHANED);
    }
}
