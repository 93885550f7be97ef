import io.raftlock.client.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;

public class Main {
    public static void main(String[] args) {
        {{docs/develop/client.md java}}
        {{docs/develop/client.md#Two ways to hold a lock java}}
        maybe.orElseThrow().release();
        later.join().release();
        client.close();
    }

    static void store(FencingToken token) {
        System.out.println("stored with a token");
    }
}
