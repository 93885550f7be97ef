import io.raftlock.client.*;
import io.raftlock.redisson.*;
import org.redisson.Redisson;
import org.redisson.api.*;
import org.redisson.config.Config;

public class Main {
    public static void main(String[] args) {
        // There is no Redis, and the last stage needs none for its locks.
        Config config = new Config().setLazyInitialization(true);
        config.useSingleServer().setAddress("redis://redis-1.example:6379");

        {{docs/integrations/redisson.md java}}

        System.out.println("locked without Redis: " + redisson.getFairLock("wrapped").tryLock());
        RedissonLocks.closeLocks(redisson);
        System.exit(0);
    }
}
