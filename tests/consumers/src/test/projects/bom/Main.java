import io.raftlock.client.*;
import io.raftlock.test.*;

public class Main {
    public static void main(String[] args) {
        {{docs/develop/testing.md#Without JUnit java}}
    }

    static void work() {
        System.out.println("worked under the lock");
    }
}
