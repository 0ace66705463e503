package quorate.ycsb;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Vector;
import java.util.function.Function;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.DBException;
import site.ycsb.Status;

/** A store of records with one field. YCSB creates one instance for each thread. */
abstract class ValueStore extends DB {
  private final List<String> keys = new ArrayList<>();
  private String keyLog;
  private String field;
  private boolean hasWarned;

  abstract void open(String[] servers);

  abstract void close();

  /** Null if the key has no value. */
  abstract byte[] get(byte[] key);

  abstract void put(byte[] key, byte[] value);

  abstract void remove(byte[] key);

  @Override
  public void init() throws DBException {
    String fields = getProperties().getProperty("fieldcount", "10");
    String servers = getProperties().getProperty("servers");
    if (!fields.equals("1")) {
      throw new DBException("found fieldcount=" + fields + "; allowed: 1, with any fieldlength");
    } else if (servers == null) {
      throw new DBException("found no servers; allowed: -p servers=HOST:PORT,HOST:PORT");
    }
    keyLog = getProperties().getProperty("keylog");
    field = getProperties().getProperty("fieldnameprefix", "field") + 0;
    try {
      open(servers.split(","));
    } catch (RuntimeException error) {
      throw new DBException("cannot connect to " + servers, error);
    }
  }

  @Override
  public void cleanup() throws DBException {
    close();
    if (keyLog == null) {
      return;
    }
    synchronized (ValueStore.class) {
      try {
        Files.write(Path.of(keyLog), keys, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      } catch (IOException error) {
        throw new DBException(error);
      }
    }
  }

  private Status send(String key, Function<byte[], Status> request) {
    if (keyLog != null) {
      keys.add(key);
    }
    try {
      return request.apply(key.getBytes(StandardCharsets.UTF_8));
    } catch (RuntimeException error) {
      if (!hasWarned) {
        System.err.println("first error of this thread: " + error);
        hasWarned = true;
      }
      return Status.ERROR;
    }
  }

  @Override
  public Status read(String table, String key, Set<String> fields, Map<String, ByteIterator> into) {
    return send(key, bytes -> {
      byte[] value = get(bytes);
      if (value == null) {
        return Status.NOT_FOUND;
      }
      into.put(field, new ByteArrayByteIterator(value));
      return Status.OK;
    });
  }

  @Override
  public Status insert(String table, String key, Map<String, ByteIterator> values) {
    return send(key, bytes -> {
      put(bytes, values.get(field).toArray());
      return Status.OK;
    });
  }

  @Override
  public Status update(String table, String key, Map<String, ByteIterator> values) {
    return insert(table, key, values);
  }

  @Override
  public Status delete(String table, String key) {
    return send(key, bytes -> {
      remove(bytes);
      return Status.OK;
    });
  }

  @Override
  public Status scan(
      String table,
      String start,
      int count,
      Set<String> fields,
      Vector<HashMap<String, ByteIterator>> into) {
    return Status.NOT_IMPLEMENTED;
  }
}
