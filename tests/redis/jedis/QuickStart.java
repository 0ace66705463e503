// Usage: java QuickStart.java URL. Run by test_libraries.py.
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.params.SetParams;

public class QuickStart {
  static void expect(Object found, Object expected) {
    if (!Objects.equals(found, expected)) {
      throw new AssertionError(found + ", not " + expected);
    }
  }

  public static void main(String[] arguments) {
    try (RedisClient redis = RedisClient.create(arguments[0])) {
      expect(redis.set("greeting", "hello", SetParams.setParams().nx().ex(9000)), "OK");
      expect(redis.get("greeting"), "hello");
      expect(redis.hset("user", Map.of("name", "Ada", "visits", "1")), 2L);
      expect(redis.sadd("planets", "Venus", "Mars"), 2L);
      expect(redis.smembers("planets"), Set.of("Mars", "Venus"));
      try (var block = redis.multi()) {
        block.hincrBy("user", "visits", 1);
        block.expire("user", 9000);
        expect(block.exec(), List.of(2L, 1L));
      }
      expect(redis.hgetAll("user"), Map.of("name", "Ada", "visits", "2"));
      expect(redis.eval("return redis.call('incr', KEYS[1])", 1, "count"), 1L);
    }
    System.out.println("OK");
  }
}
