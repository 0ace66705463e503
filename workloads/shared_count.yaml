# Clients add 1 to shared counts: each reads a count, then writes.
# Experiments treat every key with this prefix as a count, under any conflict strategy.
name: shared_count
key_prefix: "shared_count:"
record_count: 50
proportions: {read_modify_write: 1}
request_distribution: uniform
field_count: 1
