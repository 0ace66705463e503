# Served as JSON at /openapi.json. YAML aliases are expanded there.
openapi: 3.1.0
info:
  title: quorate
  description: >-
    The HTTP API of a quorate node. Any node accepts any request. /api/v1 is an alias of /v1, and
    HEAD works wherever GET does. Credentials are needed if the node has access control.
security: [{token: []}, {certificate: []}, {}]

paths:
  /v1/kv/{key}:
    parameters:
      - &key {$ref: "#/components/parameters/Key"}
      - &consistency {$ref: "#/components/parameters/Consistency"}
      - &sloppy {$ref: "#/components/parameters/Sloppy"}
      - &if-match {$ref: "#/components/parameters/IfMatch"}
      - &if-none-match {$ref: "#/components/parameters/IfNoneMatch"}
    get:
      operationId: get
      summary: Read a key
      parameters:
        - &r {$ref: "#/components/parameters/R"}
        - {name: json, in: query, description: Always return JSON., schema: {type: boolean}}
        - {name: raw, in: query, description: Always return the bytes., schema: {type: boolean}}
        - name: siblings
          in: query
          description: Return all concurrent values, or only the newest.
          schema: {type: string, enum: [all, newest]}
      responses:
        "200":
          description: The value, in the form in which it was written unless another is requested.
          headers: &etag
            ETag: {description: The version in quotes., schema: {type: string}}
          content:
            application/json:
              schema:
                anyOf:
                  - &value {$ref: "#/components/schemas/Value"}
                  - {description: A JSON document that was stored raw.}
            "*/*": {}
        "300":
          description: Concurrent values. Merge them, and write with the top-level version.
          headers: *etag
          content:
            application/json:
              schema:
                type: object
                required: [siblings, version]
                properties:
                  siblings: {type: array, items: *value}
                  version: &version {$ref: "#/components/schemas/Version"}
        "304": {description: The version is one of those in If-None-Match.}
        4XX: &rejected {$ref: "#/components/responses/Rejected"}
        5XX: &failed {$ref: "#/components/responses/Failed"}
    put:
      operationId: put
      summary: Write a key
      parameters:
        - &w {$ref: "#/components/parameters/W"}
        - &context {$ref: "#/components/parameters/Context"}
        - {name: ttl, in: query, schema: &ttl {$ref: "#/components/schemas/Ttl"}}
        - {name: raw, in: query, description: Store a JSON body as it is., schema: {type: boolean}}
      requestBody:
        description: With any type but JSON, the body is the value, and its type is stored.
        content:
          application/json:
            schema:
              type: object
              required: [value]
              additionalProperties: false
              properties:
                value: {description: A string or any other JSON value.}
                ttl: *ttl
            example: {value: Ada, ttl: 3600}
          application/octet-stream: &bytes {schema: {type: string, format: binary}}
      responses: &written
        "200": {$ref: "#/components/responses/Written"}
        4XX: *rejected
        5XX: *failed
    delete:
      operationId: delete
      summary: Delete a key
      parameters: [*w, *context]
      responses:
        "204": {description: Deleted., headers: *etag}
        4XX: *rejected
        5XX: *failed

  /v1/kv/{key}/increment:
    post:
      operationId: increment
      summary: Add to a counter or to a linearizable number
      parameters: [*key, *w, *consistency, *sloppy, *context, *if-match, *if-none-match]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [by]
              additionalProperties: false
              properties:
                by: {type: integer, format: int64}
      responses:
        "200":
          description: The increment has reached its consistency level.
          headers: *etag
          content:
            application/json:
              schema:
                type: object
                required: [version]
                properties:
                  version: *version
                  value:
                    type: integer
                    format: int64
                    description: The new number, if the key is linearizable.
                  stand_ins: &stand-ins {type: integer, description: Fallback replicas that counted.}
        4XX: *rejected
        5XX: *failed

  /v1/kv/{key}/record:
    put:
      operationId: restoreRecord
      summary: Merge a record from a scan or backup into a key (admin)
      parameters: [*key, *w, *consistency]
      requestBody: {required: true, content: {application/octet-stream: *bytes}}
      responses: &done
        "204": {description: Done.}
        4XX: *rejected
        5XX: *failed

  /v1/kv:
    get:
      operationId: scan
      summary: List keys in token order, which is key order under `ranges`
      parameters:
        - {name: prefix, in: query, description: Only keys with this prefix., schema: {type: string}}
        - {name: start, in: query, description: Only keys from this one on., schema: {type: string}}
        - {name: end, in: query, description: Only keys before this one., schema: {type: string}}
        - {name: from, in: query, description: Start at this key's token., schema: {type: string}}
        - {name: cursor, in: query, description: From the previous page., schema: {type: string}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 10000, default: 100}}
        - {name: detail, in: query, schema: {type: string, enum: [keys, values, records], default: values}}
        - *r
        - *consistency
      responses:
        "200":
          description: A page, which may be short. The scan is complete when the cursor is null.
          content:
            application/json:
              schema:
                type: object
                required: [items, cursor]
                properties:
                  items: {type: array, items: &item {$ref: "#/components/schemas/Item"}}
                  cursor: {type: [string, "null"]}
        4XX: *rejected
        5XX: *failed

  /v1/batch:
    post:
      operationId: batch
      summary: Run independent requests for distinct keys
      parameters: [*r, *w, *consistency, *sloppy]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [requests]
              additionalProperties: false
              properties:
                requests: {type: array, maxItems: 1000, items: {$ref: "#/components/schemas/BatchRequest"}}
            example: {requests: [{op: put, key: a, value: Ada}, {op: get, key: b}]}
      responses:
        "200":
          description: For each request, the status and the JSON fields of its single route.
          content:
            application/json:
              schema:
                type: object
                required: [results]
                properties:
                  results:
                    type: array
                    items:
                      allOf: [*item, {required: [status], properties: {status: {type: integer}}}]
        4XX: *rejected
        5XX: *failed

  /v1/sets/{key}:
    parameters: [*key, *consistency, *sloppy, *if-match]
    get:
      operationId: getSet
      summary: Read a set
      parameters: [*r, *if-none-match]
      responses:
        "200":
          description: The sorted elements.
          content:
            application/json:
              schema:
                type: object
                required: [elements, version]
                properties:
                  elements: &strings {type: array, items: {type: string}}
                  version: *version
        "304": {description: The version is one of those in If-None-Match.}
        4XX: *rejected
        5XX: *failed
    post:
      operationId: changeSet
      summary: Add and remove elements
      parameters: [*w, *context]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties: {add: *strings, remove: *strings, version: *version}
            example: {add: [milk]}
      responses: *written

  /v1/keyspaces:
    get:
      operationId: listKeyspaces
      summary: List the keyspaces
      responses: &keyspaces
        "200":
          description: All keyspaces.
          content:
            application/json:
              schema:
                type: object
                required: [keyspaces]
                properties:
                  keyspaces: {type: array, items: &keyspace {$ref: "#/components/schemas/Keyspace"}}
        4XX: *rejected
        5XX: *failed
    post:
      operationId: createKeyspace
      summary: Create a keyspace (admin)
      requestBody: {required: true, content: {application/json: {schema: *keyspace}}}
      responses: *keyspaces

  /v1/keyspaces/{name}:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string}}
    patch:
      operationId: alterKeyspace
      summary: Change the name or the defaults of a keyspace (admin)
      description: An omitted field stays as it is, and null returns to the cluster's setting.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                name: {type: string}
                r: &default-level {$ref: "#/components/schemas/DefaultLevel"}
                w: *default-level
                ttl_ms: &default-ttl {type: [integer, "null"], minimum: 1}
      responses: *keyspaces
    delete:
      operationId: dropKeyspace
      summary: Drop a keyspace (admin)
      parameters:
        - name: delete_data
          in: query
          description: Without this, it is refused if a key has a value.
          schema: {type: boolean}
      responses: *keyspaces

  /v1/replication:
    get:
      operationId: getReplicationFactor
      summary: Show the replication factor
      responses: &factors
        "200":
          description: The current factor and, while data moves, the next one.
          content:
            application/json:
              schema:
                type: object
                required: ["n", next]
                properties:
                  "n": &factor {$ref: "#/components/schemas/Factor"}
                  next: {anyOf: [*factor, {type: "null"}]}
        4XX: *rejected
        5XX: *failed
    put:
      operationId: setReplicationFactor
      summary: Change the replication factor (admin)
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: ["n"]
              additionalProperties: false
              properties:
                "n": *factor
                leave: {type: array, items: {type: integer}, description: Nodes to remove as well.}
                force: {type: boolean, description: Accept that acknowledged writes may be lost.}
      responses: *factors

  /v1/admin/compact:
    get:
      operationId: getCompaction
      summary: Show the progress of manual compactions (admin)
      responses:
        "200": &compaction {$ref: "#/components/responses/Compaction"}
        4XX: *rejected
        5XX: *failed
    post:
      operationId: compact
      summary: Start a compaction of this node (admin)
      responses: {"202": *compaction, 4XX: *rejected, 5XX: *failed}

  /v1/faults:
    put:
      operationId: injectFaults
      summary: Inject faults into a node started with --allow-faults (admin)
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [lease_ms, conditions]
              properties:
                lease_ms: {type: integer, minimum: 0, description: The faults end after this time.}
                conditions:
                  type: object
                  additionalProperties: false
                  properties:
                    links: {type: array, items: {type: object}}
                    disk: {type: object}
                    clock: {type: object}
      responses: *done

  /v1/status:
    get:
      operationId: getStatus
      summary: Show the cluster as this node sees it
      responses:
        "200":
          description: The status.
          content: {application/json: {schema: {$ref: "#/components/schemas/Status"}}}
        4XX: *rejected
        5XX: *failed

  /v1/ring:
    get:
      operationId: getRing
      summary: List the token ranges and their replicas
      responses:
        "200":
          description: Ranges in ascending order, including both ends.
          content:
            application/json:
              schema:
                type: object
                required: [epoch, ranges]
                properties:
                  epoch: &count {type: integer, format: int64, minimum: 0}
                  ranges:
                    type: array
                    items:
                      type: object
                      required: [start, end, owners]
                      properties:
                        start: &decimal {type: string, pattern: "^[0-9]+$"}
                        end: *decimal
                        owners: &ids {type: array, items: {type: integer}}
        4XX: *rejected
        5XX: *failed

  /v1/activity:
    get:
      operationId: getActivity
      summary: Ask all members which requests work, and for their hot keys and slow requests
      responses:
        "200":
          description: Keys that the caller may not read are left out.
          content:
            application/json:
              schema:
                type: object
                required: [hot_keys, slow_requests, unreachable]
                properties:
                  availability:
                    type: object
                    required: [state, summary, details]
                    properties:
                      state: {type: string, enum: [ok, degraded, failing]}
                      summary: {type: string, description: For people; the text may change.}
                      details: {type: array, items: {type: string}}
                  behind: *ids
                  problems: {type: array, items: {type: string}}
                  hot_keys: &hot_keys {type: array, items: {$ref: "#/components/schemas/HotKey"}}
                  slow_requests: {type: array, items: {$ref: "#/components/schemas/Trace"}}
                  unreachable: *ids
                  warnings: {type: array, items: {type: string}}
        4XX: *rejected
        5XX: *failed

  /metrics:
    get:
      operationId: getMetrics
      summary: Export metrics
      responses:
        "200":
          description: OpenMetrics, or the Prometheus text format if Accept names only that.
          content: {application/openmetrics-text: {}, text/plain: {}}
        4XX: *rejected
        5XX: *failed

  /health/live:
    get:
      operationId: live
      summary: Liveness probe
      security: []
      responses:
        "200": {description: The process runs., content: {text/plain: {}}}

  /health/serving:
    get:
      operationId: serving
      summary: Probe for load balancers
      security: []
      responses:
        "200": {description: The node serves the keys that have a quorum., content: {text/plain: {}}}
        "503": {description: Why clients should use another node., content: {text/plain: {}}}

  /health/ready:
    get:
      operationId: ready
      summary: Readiness probe
      security: []
      responses:
        "200": {description: The node can serve every key., content: {text/plain: {}}}
        "503": {description: Why it cannot., content: {text/plain: {}}}

  /:
    get:
      operationId: getStatusPage
      summary: Status page
      security: []
      responses:
        "200": {description: A static page., content: {text/html: {}}}

  /openapi.json:
    get:
      operationId: getOpenApi
      summary: This document
      security: []
      responses:
        "200": {description: OpenAPI 3.1., content: {application/json: {schema: {type: object}}}}

components:
  securitySchemes:
    token: {type: http, scheme: bearer}
    certificate: {type: mutualTLS}

  parameters:
    Key:
      name: key
      in: path
      required: true
      description: Any bytes, percent-encoded.
      schema: {type: string, minLength: 1}
      example: "user:1"
    R: {name: r, in: query, schema: &level {$ref: "#/components/schemas/Level"}}
    W: {name: w, in: query, schema: *level}
    Consistency: {name: Consistency, in: header, description: r and w take precedence., schema: *level}
    Sloppy:
      name: sloppy
      in: query
      description: Count fallback replicas in place of owners that are down.
      schema: {type: boolean}
    Context:
      name: version
      in: query
      description: >-
        The version that the write has seen. Under lww it only orders the write, which may replace a
        newer one. It cannot be combined with If-Match or If-None-Match.
      schema: {type: string}
    IfMatch:
      name: If-Match
      in: header
      description: >-
        A condition for reads and linearizable keys. A key that keeps concurrent writes takes a
        single version, and keeps the writes that it does not cover. Any other write gets 400.
      schema: {type: string}
    IfNoneMatch:
      name: If-None-Match
      in: header
      description: >-
        For reads, cached versions. For writes to a linearizable key, * requires that it has no
        value. Any other write gets 400.
      schema: {type: string}

  responses:
    Written:
      description: The write has reached its consistency level.
      headers: *etag
      content:
        application/json:
          schema:
            type: object
            required: [version]
            properties:
              version: *version
              stand_ins: *stand-ins
    Compaction:
      description: How many manual compactions have started and finished, and the last result.
      content:
        application/json:
          schema:
            type: object
            required: [started, finished]
            properties:
              started: *count
              finished: *count
              bytes_before: *count
              bytes_after: *count
              error: {type: [string, "null"]}
    Rejected:
      description: >-
        400 invalid request; 401 no valid credentials; 403 not allowed; 404 no such key; 409 rejected
        by the conflict strategy; 412 condition failed; 413 too large; 429 overloaded or rate limited.
      content: &problem {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Failed:
      description: 500 internal error; 503 too few replicas, or the node is starting; 504 timeout.
      content: *problem

  schemas:
    Level:
      type: string
      description: A consistency level by name, or a number of replicas.
      pattern: "^(one|two|quorum|all|strong|eventual|own|local_one|local_quorum|each_quorum|[1-9][0-9]?)$"
    DefaultLevel:
      description: The level of a keyspace. Null is that of the cluster.
      anyOf: [*level, {type: [integer, "null"]}]
    Factor:
      description: Replicas of each key, in total or by data centre.
      oneOf: [{type: integer, minimum: 1}, {type: object, additionalProperties: *count}]
    Version: {type: string, description: An opaque version token.}
    Ttl: {type: number, exclusiveMinimum: 0, description: Time to live in seconds.}
    Value:
      type: object
      description: Bytes that are not UTF-8 appear in the field that ends in _base64.
      properties:
        value: {}
        value_base64: &base64 {type: string, contentEncoding: base64}
        version: *version
        content_type: {type: string}
        content_type_base64: *base64
        flags: *count
        expires_at_ms: *count
    Item:
      allOf:
        - *value
        - properties:
            key: {type: string}
            key_base64: *base64
            siblings: {type: array, items: *value}
            record_base64: *base64
    BatchRequest:
      type: object
      required: [op]
      oneOf: [{required: [key]}, {required: [key_base64]}]
      additionalProperties: false
      properties:
        op: {type: string, enum: [get, put, delete, increment]}
        key: {type: string, minLength: 1}
        key_base64: *base64
        value: {}
        value_base64: *base64
        content_type: {type: string}
        ttl: *ttl
        version: *version
        if_version:
          type: string
          description: >-
            The key must have this version, or no value if it is empty. Keys that are not
            linearizable refuse it.
        by: {type: integer, format: int64}
    Strategy:
      type: [string, object, "null"]
      description: A name, or an object that maps the name to its settings.
    Keyspace:
      type: object
      required: [name, prefix]
      properties:
        name: {type: string}
        prefix: {type: string}
        conflict: &strategy {$ref: "#/components/schemas/Strategy"}
        linearizable: {type: boolean}
        r: *default-level
        w: *default-level
        ttl_ms: *default-ttl
    Problem:
      type: object
      required: [error, outcome, retry]
      properties:
        error: {type: string, description: For people; the text may change.}
        outcome: {type: string, enum: [not_done, unknown]}
        retry: {type: boolean, description: A retry may succeed and cannot apply the request twice.}
        acks: *count
        needed: *count
        alive: *count
        version: *version
        unanswered: &replicas {type: array, items: {$ref: "#/components/schemas/Replica"}}
    Replica:
      type: object
      required: [node, state]
      properties:
        node: *count
        state: {type: string, description: As the verdict of a member.}
        data_center: {type: string}
    HotKey:
      type: object
      required: [node, share]
      properties:
        key: {type: string}
        key_base64: {type: string}
        node: *count
        share: {type: number, description: Of the requests that this node coordinates.}
    Trace:
      type: object
      required: [coordinator, operation, ended_us, took_us, outcome, steps, unanswered, summary]
      properties:
        coordinator: *count
        operation: {type: string}
        key: {type: [string, "null"], description: Null if it is hidden or is not UTF-8.}
        key_base64: {type: string}
        ended_us: *count
        took_us: *count
        outcome: {type: string}
        summary: {type: string, description: For people; the text may change.}
        unanswered: *replicas
        steps:
          type: array
          items:
            type: object
            required: [at_us, node, event]
            properties: {at_us: *count, node: *count, event: {type: string}}
    Status:
      type: object
      required: [id, epoch, ready, version, cluster_id, replicas, members]
      properties:
        id: *count
        incarnation: *count
        epoch: *count
        ready: {type: boolean}
        why_not_ready: {type: [string, "null"]}
        version: {type: string}
        cluster_id: *decimal
        features: *strings
        warnings: *strings
        inactive_features: {type: object, additionalProperties: *ids}
        replicas: *count
        partitioning: *strategy
        conflict: *strategy
        compaction: *strategy
        detection: *strategy
        handoff: *strategy
        repair: *strategy
        engine: *strategy
        data_bytes: *count
        behind: *ids
        comparing: {type: boolean}
        differing_keys: *count
        oldest_write_ms: *count
        hints_dropped: *count
        hints_paused: {type: boolean}
        problem: {type: [string, "null"]}
        hot_keys: *hot_keys
        members: {type: array, items: {$ref: "#/components/schemas/Member"}}
    Member:
      type: object
      required: [id, grpc, http, verdict]
      properties:
        id: *count
        incarnation: *count
        grpc: {type: string}
        http: {type: string}
        verdict: {type: string, enum: [up, suspect, down, failed, deaf, unheard]}
        score: {type: number}
        weight: *count
        rack: {type: string}
        data_center: {type: string}
        owns_first: {type: number}
        owns_any: {type: number}
        change: {type: string, enum: ["", joining, leaving, resizing]}
