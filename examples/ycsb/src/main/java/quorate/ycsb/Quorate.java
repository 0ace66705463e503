package quorate.ycsb;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/** quorate through its Redis port. Each thread has one connection. */
public final class Quorate extends ValueStore {
  private static final AtomicInteger TURN = new AtomicInteger();
  private static final byte[] LEVEL = "QUORATE.LEVEL".getBytes(StandardCharsets.US_ASCII);

  private String[] servers;
  private Jedis jedis;

  @Override
  void open(String[] servers) {
    this.servers = servers;
    connection();
  }

  /** A broken connection is replaced by one to the next server. */
  private Jedis connection() {
    if (jedis == null || jedis.isBroken()) {
      close();
      String server = servers[Math.floorMod(TURN.getAndIncrement(), servers.length)];
      var config = DefaultJedisClientConfig.builder().timeoutMillis(10_000).build();
      jedis = new Jedis(HostAndPort.from(server), config);
      jedis.sendCommand(() -> LEVEL, getProperties().getProperty("level", "quorum"));
    }
    return jedis;
  }

  @Override
  void close() {
    if (jedis != null) {
      jedis.close();
    }
  }

  @Override
  byte[] get(byte[] key) {
    return connection().get(key);
  }

  @Override
  void put(byte[] key, byte[] value) {
    connection().set(key, value);
  }

  @Override
  void remove(byte[] key) {
    connection().del(key);
  }
}
