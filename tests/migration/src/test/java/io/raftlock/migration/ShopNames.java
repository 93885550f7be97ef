package io.raftlock.migration;

import org.redisson.api.NameMapper;
import org.redisson.config.Config;

/** Prefixes all keys. Redisson 4 has moved this interface, so no test class may name it. */
final class ShopNames implements NameMapper {
    private static final String PREFIX = "shop:";

    static void use(Config config, int database) {
        config.useSingleServer().setDatabase(database).setNameMapper(new ShopNames());
    }

    @Override
    public String map(String name) {
        return PREFIX + name;
    }

    @Override
    public String unmap(String key) {
        return key.substring(PREFIX.length());
    }
}
