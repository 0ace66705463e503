/*
 * Epochs and one linearizable key on three nodes that lose disks or get old images back, for the model checker spin.
 * docs/internals/model.md maps each step to the code, and .ci/models.sh checks it.
 *
 * All three vote on epochs and own the key. A node learns an epoch whenever it likes, or never.
 * A request for the key is one step on a majority: register.pml has its rounds.
 */

/* The bounds of a search. */
#ifndef EPOCHS
#define EPOCHS 3 /* After the first, which is epoch 0. At most 4. */
#endif
#ifndef ROUNDS
#define ROUNDS 2 /* Attempts to decide an epoch, besides that of the operator. At most 5. */
#endif
#ifndef WIPES
#define WIPES 2
#endif
#ifndef IMAGE
/* 1: the disk of the first node may go back once. 2: a lost folder of it may come back, and
   one round at a time records or ends a loss. */
#define IMAGE 0
#endif
#define WRITES 1

/* Mistakes that a search must find: spin -DMISTAKE=NO_ADMISSION. */
#define NO_ADMISSION 1 /* An empty disk votes once it has read all others, even empty ones. */
#define NO_WAIT 2      /* It reads before the rounds have ended that counted on the lost disk. */
#define OLD_CONSENT 3  /* A recovery also admits disks that took no part in it. */
#define NO_RECORD 4    /* An admitted disk votes on the key although no loss is recorded. */
#define NO_REFUSAL 5   /* The key is served before the loss is acknowledged. */
#define NO_HOLD 6      /* A node votes after a start as soon as it has heard one peer. */
#define NO_SAVE 7      /* A witness forgets the mark of its peer when it restarts. */
#define NO_REREAD 8    /* A loss ends although a folder has come back since the owners refilled. */
#ifndef MISTAKE
#define MISTAKE 0
#endif
#define WRONG(it) (MISTAKE == it)

/* Sets of nodes and of open rounds are bits. */
#define ONE(i) (1 << (i))
#define HAS(set, i) (((set) >> (i)) & 1)
#define ALL 7
#define MAJORITY(nodes) ((nodes) == 3 || (nodes) > 4)

/* The state of an epoch: the round that first proposed it, and these flags. 0: none. */
#define LOSS 8     /* A possible loss is recorded. */
#define RECOVERY 16
#define CONSENT 32 /* This epoch acknowledges a loss. */

/* What a disk may do. */
#define WHOLE 0
#define BLANK 1    /* Nothing but read. */
#define ADMITTED 2 /* The same, but it has taken part in a recovery. */
#define VOTER 3    /* Vote on epochs. It lacks the key. */
#define STARTING 4 /* Nothing, until it has heard the peers that run. */

typedef Node {
  byte disk, epoch, state;
  byte promised, accepted, value; /* Its vote on the next epoch. */
  byte version;                   /* Of the key. */
  byte waits_for;                 /* The rounds that were open when the disk was lost. */
  byte sources, whole, witnesses; /* Those that it has read; whole ones; also admitted ones. */
  bit is_pledged;                 /* It has itself accepted a recovery, while it was blank. */
  bit is_recorded                 /* It has seen a loss in force since it began to vote. */
}
Node node[3];

typedef Round { byte ballot, epoch, value, stored_by }
Round round[2];
byte rounds, wipes, writes;
bit has_recovered;

/* The image of the first node's disk. The sets are of its peers. */
Node image;
bit has_image, is_put_back, is_read_anew;
byte told;  /* They were told the mark of a commit that the image lacks, and have their disks. */
byte knows; /* They echo that mark. */
byte heard; /* They have spoken since its start. */

/* What has really happened. */
byte decided[EPOCHS + 1];
byte latest; /* The version that the next request must find. */

hidden byte i, best, found;

#define VOTES(n) (node[n].disk == WHOLE || node[n].disk == VOTER)
#define IS_EMPTY(n) (node[n].disk == BLANK || node[n].disk == ADMITTED)
#define CAN_PROMISE(n, e) (VOTES(n) && node[n].epoch == e)
#define OPEN ((round[0].ballot > 0) | (round[1].ballot > 0) << 1)
#define HAS_READ_ALL(n) ((node[n].sources | ONE(n)) == ALL)

inline forget_sources(it) {
  node[it].sources = 0; node[it].whole = 0; node[it].witnesses = 0;
  node[it].is_recorded = 0
}

/* A node that votes already goes on with what it has read. */
inline enter(who, e, s) {
  if
  :: node[who].disk == VOTER -> node[who].is_recorded = node[who].is_recorded || (s & LOSS)
  :: else -> forget_sources(who)
  fi;
  if
  :: node[who].disk == BLANK && (s & RECOVERY) &&
     (WRONG(OLD_CONSENT) || node[who].is_pledged && node[who].value == s) ->
    node[who].disk = ADMITTED
  :: else
  fi;
  node[who].epoch = e; node[who].state = s;
  node[who].promised = 0; node[who].accepted = 0; node[who].value = 0; node[who].is_pledged = 0
}

inline end_round(r) {
  round[r].ballot = 0; round[r].epoch = 0; round[r].value = 0; round[r].stored_by = 0;
  for (i : 0 .. 2) { node[i].waits_for = node[i].waits_for & ~ONE(r) };
  skip
}

/* `found` becomes the latest value that these nodes have accepted. */
inline collect_promises(nodes) {
  best = 0; found = 0;
  for (i : 0 .. 2) {
    if
    :: HAS(nodes, i) ->
      node[i].promised = rounds;
      if
      :: node[i].accepted > best -> best = node[i].accepted; found = node[i].value
      :: else
      fi
    :: else
    fi
  }
}

/* Two nodes promise. `flags` say what the proposer wants if they have accepted nothing. */
inline prepare(r, a, b, flags) {
  rounds++;
  collect_promises((ONE(a) | ONE(b)));
  round[r].ballot = rounds; round[r].epoch = node[a].epoch;
  round[r].value = (found -> found : rounds | flags)
}

#define MAY_PREPARE(r, a, b) (rounds < ROUNDS + has_recovered && !round[r].ballot && \
  (r == 0 || round[0].ballot && IMAGE < 2) && node[a].epoch < EPOCHS && VOTES(a) && \
  CAN_PROMISE(b, node[a].epoch))
#define FINDS_LOSS(n, e) (node[n].disk == VOTER && node[n].epoch == e && \
  !MAJORITY(node[n].whole) && !node[n].is_recorded)
#define SOME_LOSS(e) (FINDS_LOSS(0, e) || FINDS_LOSS(1, e) || FINDS_LOSS(2, e))

#define PROPOSE(r, a, b) \
  :: d_step { MAY_PREPARE(r, a, b) && IMAGE < 2 -> prepare(r, a, b, (node[a].state & LOSS)) } \
  :: d_step { MAY_PREPARE(r, a, b) && SOME_LOSS(node[a].epoch) -> prepare(r, a, b, LOSS) } \
  :: d_step { MAY_PREPARE(r, a, b) && (node[a].state & LOSS) && (!IMAGE || is_read_anew) -> \
       prepare(r, a, b, CONSENT) }

#define ACCEPT(r, n) :: d_step { \
    round[r].ballot && CAN_PROMISE(n, round[r].epoch) && !HAS(round[r].stored_by, n) && \
    node[n].promised <= round[r].ballot -> \
    node[n].promised = round[r].ballot; node[n].accepted = round[r].ballot; \
    node[n].value = round[r].value; round[r].stored_by = round[r].stored_by | ONE(n) }

/* With consent, the key goes on from what is left of it. */
inline decide(after, s) {
  i = after + 1;
  assert(decided[i] == 0 || decided[i] == s);
  if
  :: (s & CONSENT) && !decided[i] ->
    latest = node[0].version | node[1].version | node[2].version
  :: else
  fi;
  decided[i] = s
}

#define END(r) \
  :: d_step { MAJORITY(round[r].stored_by) -> \
       best = round[r].epoch; found = round[r].value; decide(best, found); end_round(r) } \
  :: d_step { round[r].ballot -> end_round(r) }

/* All nodes vote, also empty ones. Without a majority, the operator gives up what it decided. */
inline recover() {
  has_recovered = 1; rounds++;
  collect_promises(ALL);
  found = (found -> found : rounds | RECOVERY | (node[0].state & LOSS));
  for (i : 0 .. 2) {
    node[i].accepted = rounds; node[i].value = found; node[i].is_pledged = node[i].disk == BLANK
  }
  if
  :: IS_EMPTY(0) + IS_EMPTY(1) + IS_EMPTY(2) >= 2 ->
    end_round(0); end_round(1);
    for (i : node[0].epoch + 1 .. EPOCHS) { decided[i] = 0 }
  :: else
  fi;
  best = node[0].epoch; decide(best, found)
}

#define IN_ONE_EPOCH (node[0].epoch == node[1].epoch && node[1].epoch == node[2].epoch)

#define LEARN(n, e) :: d_step { \
    e <= EPOCHS && e > node[n].epoch && decided[e % (EPOCHS + 1)] -> enter(n, e, decided[e]) }

/* The new disk has the state of some other node, however old that is. */
inline wipe(n, from) {
  wipes++; told = told & ~ONE(n); knows = knows & ~ONE(n);
  node[n].disk = BLANK; node[n].version = 0; node[n].is_pledged = 0;
  node[n].waits_for = (WRONG(NO_WAIT) -> 0 : OPEN);
  best = node[from].epoch; found = node[from].state;
  enter(n, best, found)
}

inline read(n, from) {
  node[n].sources = node[n].sources | ONE(from);
  node[n].whole = node[n].whole | (node[from].disk == WHOLE) << from;
  node[n].witnesses = node[n].witnesses | (node[from].disk != BLANK) << from;
  node[n].version = node[n].version | node[from].version;
  if :: node[from].promised > node[n].promised -> node[n].promised = node[from].promised :: else fi;
  if
  :: node[from].accepted > node[n].accepted ->
    node[n].accepted = node[from].accepted; node[n].value = node[from].value
  :: else
  fi
}

#define PAIR(n, from) \
  :: d_step { wipes < WIPES && (!is_put_back || VOTES(0)) -> wipe(n, from) } \
  :: d_step { IS_EMPTY(n) && !node[n].waits_for && node[from].epoch == node[n].epoch && \
       node[from].disk != STARTING && !HAS(node[n].sources, from) -> read(n, from) }

/* With three nodes, an empty one has a majority of whole sources only if it has read both. */
#define ADMIT(n) :: d_step { IS_EMPTY(n) && HAS_READ_ALL(n) && \
    (WRONG(NO_ADMISSION) || MAJORITY(node[n].witnesses | (node[n].disk == ADMITTED) << n)) -> \
    node[n].disk = VOTER }

#define FINISH(n) :: d_step { node[n].disk == VOTER && \
    (MAJORITY(node[n].whole) || node[n].is_recorded || WRONG(NO_RECORD)) -> \
    node[n].disk = WHOLE; forget_sources(n) }

#define NODE(n) LEARN(n, 1) LEARN(n, 2) LEARN(n, 3) LEARN(n, 4) ADMIT(n) FINISH(n) \
  ACCEPT(0, n) ACCEPT(1, n)

#define SERVES(a, b) (node[a].disk == WHOLE && node[b].disk == WHOLE && \
  node[a].epoch == node[b].epoch && (WRONG(NO_REFUSAL) || !(node[a].state & LOSS)))

#define MAJORITY_OF(a, b) PROPOSE(0, a, b) PROPOSE(1, a, b) PAIR(a, b) PAIR(b, a) \
  :: d_step { SERVES(a, b) -> assert((node[a].version | node[b].version) >= latest) } \
  :: d_step { SERVES(a, b) && writes < WRITES -> \
       writes++; latest = 1; node[a].version = 1; node[b].version = 1 }

inline copy(to, from) {
  to.epoch = from.epoch; to.state = from.state; to.version = from.version;
  to.promised = from.promised; to.accepted = from.accepted; to.value = from.value
}

inline put_back() {
  is_put_back = 1; copy(node[0], image); forget_sources(0);
  node[0].disk = STARTING; node[0].waits_for = OPEN; node[0].is_pledged = 0
}

/* The folder still knows an epoch first hand, so it is not blank. */
#define WITNESS(w) \
  :: d_step { has_image && !is_put_back && !HAS(told, w) && node[w].disk == WHOLE -> \
       told = told | ONE(w); knows = knows | ONE(w) } \
  :: d_step { WRONG(NO_SAVE) && HAS(knows, w) -> knows = knows & ~ONE(w) } \
  :: d_step { node[0].disk == STARTING && !HAS(heard, w) -> heard = heard | ONE(w); \
       node[0].disk = (HAS(knows, w) -> ADMITTED : STARTING) }

/* One witness runs. The other peer may be down. */
#define HAS_WAITED ((heard & told) || WRONG(NO_HOLD) && heard)
#define ALL_WHOLE (node[0].disk == WHOLE && node[1].disk == WHOLE && node[2].disk == WHOLE)

active proctype cluster() {
end:
  do
  NODE(0) NODE(1) NODE(2)
  MAJORITY_OF(0, 1) MAJORITY_OF(0, 2) MAJORITY_OF(1, 2)
  END(0) END(1)
  :: d_step { !has_recovered && IN_ONE_EPOCH && node[0].epoch < EPOCHS &&
       node[0].disk != STARTING -> recover() }
#if IMAGE
  WITNESS(1) WITNESS(2)
  :: d_step { !has_image && node[0].disk == WHOLE && (IMAGE == 1 || wipes < WIPES) ->
       has_image = 1; copy(image, node[0]);
       if :: IMAGE == 2 -> wipe(0, 2) :: else fi }
  :: d_step { told && !is_put_back && !is_read_anew && VOTES(1) && VOTES(2) -> put_back() }
  :: d_step { node[0].disk == STARTING && HAS_WAITED -> node[0].disk = WHOLE }
  :: d_step { !is_read_anew && ALL_WHOLE && IN_ONE_EPOCH && (node[0].state & LOSS) ->
       is_read_anew = 1; found = node[0].version | node[1].version | node[2].version;
       for (i : 0 .. 2) { node[i].version = (WRONG(NO_REREAD) -> node[i].version : found) };
       skip }
#endif
  od
}
