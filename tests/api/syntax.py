"""Writes rustdoc's types, bounds and generics as Rust, as another crate would name them."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace

from rustdoc import Crate, Json, Workspace, tagged

# rustdoc knows only where a foreign item is defined, which may be a private module. An item of the
# standard library is taken from its top module, and any other from its crate's root, except:
PUBLIC_MODULES = {
    "clap_builder": "clap",
    "futures_core": "tokio_stream",
    "http": "tonic::codegen::http",
    "http_body": "tonic::codegen",
    "prost::encoding": "prost::encoding",
    "rand_core": "rand",
    "rayon::iter": "rayon::iter",
    "rustix::pid": "rustix::process",
    "rustix::signal": "rustix::process",
    "rustls::crypto": "rustls::crypto",
    "serde_core::de": "serde::de",
    "serde_core::ser": "serde",
    "serde_saphyr": "serde_yaml",
    "std::os::fd": "std::os::fd",
    "tokio::io": "tokio::io",
    "tokio::net": "tokio::net",
    "tonic::body": "tonic::body",
    "tonic::client": "tonic::client",
    "tonic::codec": "tonic::codec",
    "tonic::codegen": "tonic::codegen",
    "tonic::server": "tonic::server",
    "tonic::service::interceptor": "tonic::service::interceptor",
    "tonic::transport": "tonic::transport",
    "tower_service": "tonic::codegen",
    "xxhash_rust::xxh3": "xxhash_rust::xxh3",
}


class Unnameable(Exception):
    """A signature has a type or trait of ours that no public path reaches."""


def angled(parts: Iterable[str]) -> str:
    text = ", ".join(parts)
    return f"<{text}>" if text else ""


def foreign_path(definition: list[str]) -> str:
    crate, *modules, name = definition
    for private, public in PUBLIC_MODULES.items():
        if "::".join(definition).startswith(f"{private}::"):
            return f"{public}::{name}"
    return f"std::{modules[0]}::{name}" if crate in ("core", "alloc", "std") else f"{crate}::{name}"


@dataclass(frozen=True)
class Generics:
    names: tuple[str, ...] = ()
    predicates: tuple[str, ...] = ()

    def __add__(self, other: Generics) -> Generics:
        return Generics(self.names + other.names, self.predicates + other.predicates)

    @property
    def declared(self) -> str:
        return angled(sorted(self.names, key=lambda it: not it.startswith("'")))

    @property
    def arguments(self) -> list[str]:
        return [it.removeprefix("const ").split(":")[0] for it in self.names]

    @property
    def where(self) -> str:
        return f" where {', '.join(self.predicates)}" if self.predicates else ""


@dataclass(frozen=True)
class Syntax:
    workspace: Workspace
    crate: Crate
    self_type: str = "Self"
    # The name of elided lifetimes.
    elided: str = "'_"
    # They tell which trait `T::Name` means.
    predicates: tuple[Json, ...] = ()

    def path(self, path: Json, *bindings: str) -> str:
        item = self.workspace.resolve(self.crate, path["id"])
        if item in self.workspace.paths:
            return self.workspace.paths[item][0] + self.arguments(path["args"], *bindings)
        _, *definition = self.crate.definitions.get(path["id"], [None])
        if not definition or definition[0] in self.workspace.roots:
            raise Unnameable(path["path"])
        return foreign_path(definition) + self.arguments(path["args"], *bindings)

    def arguments(self, arguments: Json, *bindings: str) -> str:
        if arguments is None:
            return angled(bindings)
        kind, it = tagged(arguments)
        if kind == "parenthesized":
            return self.callable(it["inputs"], it["output"])
        return angled([*map(self.term, it["args"]), *map(self.constraint, it["constraints"]), *bindings])

    def callable(self, inputs: list[Json], output: Json) -> str:
        inner = replace(self, elided="'_")
        return f"({', '.join(map(inner.type, inputs))}){inner.returns(output)}"

    def returns(self, output: Json) -> str:
        return f" -> {self.type(output)}" if output else ""

    def lifetime(self, name: str | None) -> str:
        return self.elided if name in (None, "'_") else name

    def term(self, term: Json) -> str:
        match tagged(term):
            case "lifetime", name:
                return self.lifetime(name)
            case "type", it:
                return self.type(it)
            case "param", name:
                return name
            case "const", it:
                return it["expr"]
        raise NotImplementedError(term)

    def constraint(self, constraint: Json) -> str:
        kind, it = tagged(constraint["binding"])
        return constraint["name"] + (f" = {self.term(it)}" if kind == "equality" else f": {self.bounds(it)}")

    def binder(self, holder: Json) -> str:
        names = angled(it["name"] for it in holder["generic_params"])
        return f"for{names} " if names else ""

    def bound(self, bound: Json) -> str:
        kind, it = tagged(bound)
        if kind == "outlives":
            return self.lifetime(it)
        if kind == "use":
            return f"use<{', '.join(map(self.term, it))}>"
        return self.binder(it) + ("?" if it["modifier"] == "maybe" else "") + self.path(it["trait"])

    def bounds(self, bounds: list[Json]) -> str:
        return " + ".join(map(self.bound, bounds))

    def type(self, described: Json) -> str:
        match tagged(described):
            case "resolved_path", path:
                return self.path(path)
            case "generic" | "primitive", name:
                return {"Self": self.self_type, "never": "!"}.get(name, name)
            case "tuple", parts:
                return f"({', '.join(map(self.type, parts))}{',' * (len(parts) == 1)})"
            case "slice", element:
                return f"[{self.type(element)}]"
            case "array", it:
                return f"[{self.type(it['type'])}; {it['len']}]"
            case "borrowed_ref", it:
                lifetime = f"{self.lifetime(it['lifetime'])} ".removeprefix("'_ ")
                return f"&{lifetime}{'mut ' * it['is_mutable']}{self.type(it['type'])}"
            case "impl_trait", bounds:
                return f"(impl {self.bounds(bounds)})"
            case "dyn_trait", it:
                traits = [self.binder(one) + self.path(one["trait"]) for one in it["traits"]]
                outlives = [self.lifetime(it["lifetime"])] if it["lifetime"] else []
                return f"(dyn {' + '.join(traits + outlives)})"
            case "function_pointer", it:
                inputs = [one for _, one in it["sig"]["inputs"]]
                return f"{self.binder(it)}fn{self.callable(inputs, it['sig']['output'])}"
            case "qualified_path", it:
                return f"{self.projected(it['self_type'], it['trait'])}::{it['name']}{self.arguments(it['args'])}"
        raise NotImplementedError(described)

    def projected(self, owner: Json, trait: Json) -> str:
        """What stands before the name of an associated type."""
        text = self.type(owner)
        if trait["path"] or "::" in text:
            return f"<{text} as {self.path(trait)}>"
        for bound in (one for it in self.predicates if it.get("type") == owner for one in it["bounds"]):
            path = bound.get("trait_bound", {}).get("trait")
            if path and path["id"] == trait["id"]:
                arguments = path["args"] and {"angle_bracketed": tagged(path["args"])[1] | {"constraints": []}}
                return f"<{text} as {self.path(path | {'args': arguments})}>"
        return text

    def generics(self, generics: Json) -> Generics:
        names, predicates = [], []
        for parameter in generics["params"]:
            name, (kind, it) = parameter["name"], tagged(parameter["kind"])
            if it.get("is_synthetic") or name == "'_":
                continue
            names.append(f"const {name}: {self.type(it['type'])}" if kind == "const" else name)
            if bounds := " + ".join(it.get("outlives", [])) or self.bounds(it.get("bounds", [])):
                predicates.append(f"{name}: {bounds}")
        inner = replace(self, predicates=tuple(tagged(it)[1] for it in generics["where_predicates"]))
        for kind, it in map(tagged, generics["where_predicates"]):
            if kind == "lifetime_predicate":
                predicates.append(f"{it['lifetime']}: {' + '.join(it['outlives'])}")
            else:
                predicates.append(f"{self.binder(it)}{inner.type(it['type'])}: {inner.bounds(it['bounds'])}")
        return Generics(tuple(names), tuple(predicates))
