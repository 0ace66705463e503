// The data of a page, as ../trace.rs writes and describes it.

type Moment = number;
type Track<T> = [Moment, T][];
type Tone = "good" | "warn" | "bad";
/** A node's number, its negative for that node's client, or 0 for the whole cluster. */
type Lane = number;

interface Trace {
  title: string;
  narrowed: string;
  script: [number, string][];
  texts: string[];
  events: TraceEvent[];
  requests: TraceRequest[];
  nodes: TraceNode[];
  keys: TraceKey[];
  barriers: Track<Barrier[]>;
  ring: Track<Ring>;
  findings: [Moment, string][];
  failure: string | null;
  start: Moment;
}

interface TraceEvent {
  us: number;
  line: number;
  kind: string;
  lane: Lane;
  label: number;
  says: number;
  causes: Moment[];
  key?: number;
  request?: number;
  tone?: Tone;
  arrow?:
    | { is: "instant"; to: Lane }
    | { is: "sent"; to: Lane; lost: boolean }
    | { is: "arrived"; from: Lane; sent: Moment | null; lost: boolean };
}

interface TraceRequest {
  number: number;
  node: number;
  text: string;
  level: string;
  sent: Moment;
  answers: { at: Moment; node: number; verb: string; is_ack: boolean }[];
  outcome: { at: Moment; text: string; tone: Tone } | null;
}

interface TraceNode {
  state: Track<"running" | "paused" | "down">;
  verdicts: Record<number, Track<string> | undefined>;
  hints: Track<number>;
  clock_offset_us: Track<number>;
}

interface TraceKey {
  name: string;
  position: number;
  rule: Track<string>;
  owners: Track<[number[], number[]]>;
  copies: Record<number, Track<Replica | null> | undefined>;
  stand_ins: Record<number, Track<Replica | null> | undefined>;
  hints: Track<[number, number][]>;
}

interface Replica {
  versions: { value: string; stamp: string; request: number | null }[];
  remark: string;
}

interface Barrier {
  from: number;
  to: number;
  holds: boolean;
}

interface Ring {
  epoch: number;
  arcs: [number, number][];
}
