package quorate.ycsb;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.data.ByteUtils;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** The table that `quorate ycsb load cassandra` creates. All threads share one session. */
public final class Cassandra extends ValueStore {
  private static CqlSession session;
  private static int threads;

  private PreparedStatement select;
  private PreparedStatement insert;
  private PreparedStatement delete;

  @Override
  void open(String[] servers) {
    synchronized (Cassandra.class) {
      if (threads == 0) {
        session = CqlSession.builder().withConfigLoader(config(servers)).build();
      }
      threads++;
    }
    String table = getProperties().getProperty("keyspace", "quorate") + ".quorate_records";
    select = session.prepare("SELECT v FROM " + table + " WHERE k = ?");
    insert = session.prepare("INSERT INTO " + table + " (k, v) VALUES (?, ?)");
    delete = session.prepare("DELETE FROM " + table + " WHERE k = ?");
  }

  private DriverConfigLoader config(String[] servers) {
    String level = getProperties().getProperty("level", "quorum").toUpperCase(Locale.ROOT);
    return DriverConfigLoader.programmaticBuilder()
        .withStringList(DefaultDriverOption.CONTACT_POINTS, List.of(servers))
        .withString(DefaultDriverOption.LOAD_BALANCING_POLICY_CLASS, "BasicLoadBalancingPolicy")
        .withString(DefaultDriverOption.REQUEST_CONSISTENCY, level)
        .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Duration.ofSeconds(10))
        .build();
  }

  @Override
  void close() {
    synchronized (Cassandra.class) {
      if (--threads == 0) {
        session.close();
      }
    }
  }

  @Override
  byte[] get(byte[] key) {
    Row row = session.execute(select.bind(ByteBuffer.wrap(key))).one();
    return row == null ? null : ByteUtils.getArray(row.getByteBuffer(0));
  }

  @Override
  void put(byte[] key, byte[] value) {
    session.execute(insert.bind(ByteBuffer.wrap(key), ByteBuffer.wrap(value)));
  }

  @Override
  void remove(byte[] key) {
    session.execute(delete.bind(ByteBuffer.wrap(key)));
  }
}
