<?php
// Uses phpredis in the way of Laravel's cache locks. Prints "passed".

const RELEASE = <<<'LUA'
if redis.call("get", KEYS[1]) == ARGV[1] then
    return redis.call("del", KEYS[1])
else
    return 0
end
LUA;

const REFRESH = <<<'LUA'
if redis.call("get", KEYS[1]) == ARGV[1] then
    if tonumber(ARGV[2]) > 0 then
        return redis.call("expire", KEYS[1], ARGV[2])
    end
    redis.call("persist", KEYS[1])
    return 1
end
return 0
LUA;

function expect(mixed $expected, mixed $actual): void
{
    if ($expected !== $actual) {
        throw new LogicException("got " . var_export($actual, true));
    }
}

function expectRefusal(callable $command): void
{
    try {
        $result = $command();
    } catch (RedisException $refusal) {
        expect(true, str_starts_with($refusal->getMessage(), "REFUSED"));
        return;
    }
    throw new LogicException("got " . var_export($result, true) . " instead of an exception");
}

$redis = new Redis();
$redis->connect("127.0.0.1", (int) $argv[1]);

expect(true, $redis->set("php", "me", ["NX", "EX" => 86400]));
expect(false, $redis->set("php", "you", ["NX", "EX" => 86400]));
expect(1, $redis->eval(REFRESH, ["php", "me", 600], 1));
expect(true, $redis->ttl("php") <= 600);
expect(0, $redis->eval(REFRESH, ["php", "you", 600], 1));
expect(0, $redis->eval(RELEASE, ["php", "you"], 1));
expect(1, $redis->eval(RELEASE, ["php", "me"], 1));

expectRefusal(fn () => $redis->setnx("php", "me"));
expectRefusal(fn () => $redis->set("php", "me", ["NX", "EX" => 86401]));
echo "passed\n";
