"""For each public item, Rust code that compiles only while the item is as it was released.

The line that the compiler would quote ends with advice.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass, replace

from rustdoc import Item, Json, Workspace, tagged
from syntax import Generics, Syntax, Unnameable, angled

KEEP_PATH = "// released: keep it, or an alias"
KEEP_TYPE = "// released: keep its type"
KEEP_SIGNATURE = "// released: add a new function instead"
KEEP_TRAITS = "// released: keep these traits"
CLOSED = "// exhaustive: extend a successor (CONTRIBUTING.md)"
ADD_DEFAULT = "// released: give new items a default"

# Stable Rust cannot name these, or has no use for them as bounds.
IGNORED_TRAITS = {"Drop", "Freeze", "StructuralPartialEq", "TrivialClone", "UnsafeUnpin"}
KEYWORDS = {"type", "where", "match", "move", "in", "for", "loop", "ref", "use"}


@dataclass(frozen=True)
class Check:
    code: str
    # rustdoc does not say whether this holds, so it is kept only if it compiles.
    is_guess: bool = False


def name_of(item: Item) -> str:
    return "r#" * (item["name"] in KEYWORDS) + item["name"]


def scoped(head: str, *lines: str, is_guess: bool = False) -> Check:
    body = "".join(f"    {line}\n" for line in lines)
    return Check(f"const _: () = {{ {head} {{\n{body}}} }};", is_guess)


def function(syntax: Syntax, item: Item, path: str, outer: Generics = Generics()) -> Iterator[Check]:
    """A function of the same signature that forwards to it, without coercing any argument."""
    signature, header = item.inner["sig"], item.inner["header"]
    try:
        own = syntax.generics(item.inner["generics"])
        inputs = [syntax.type(it) for _, it in signature["inputs"]]
        receiver = dict(signature["inputs"]).get("self", {})
        if "borrowed_ref" in receiver:
            lifetime = receiver["borrowed_ref"]["lifetime"]
            outer += Generics(() if lifetime else ("'this",))
            syntax = replace(syntax, elided=lifetime or "'this")
            inputs[0] = syntax.type(receiver)
        returns = syntax.returns(signature["output"])
    except Unnameable:
        yield partial_function(syntax, signature, path, outer)
        return
    if types := angled(it for it in own.arguments if not it.startswith("'")):
        path += f"::{types}"
    generics, names = outer + own, [f"a{at}" for at in range(len(inputs))]
    head = f"fn f{generics.declared}({', '.join(map(': '.join, zip(names, inputs)))})"
    call = f"call{len(names)}({', '.join([*names, path])})"
    prefix, suffix = ("async ", ".await") if header["is_async"] else ("", "")
    yield scoped(f"{prefix}{head}{returns}{generics.where}", f"{call}{suffix} {KEEP_SIGNATURE}")
    if header["is_const"]:
        direct = f"{path}({', '.join(names)}) // released: keep it const"
        yield scoped(f"const {head}{returns}{generics.where}", direct)
    if header["is_async"] or '"impl_trait"' in json.dumps(signature["output"]):
        generics += Generics((), tuple(f"{it}: Send + Sync" for it in generics.names if it.isidentifier()))
        head = head.replace("(impl ", "(impl Send + Sync + ")
        yield scoped(head + generics.where, f"is_send({call}); {KEEP_TRAITS}", is_guess=True)


def nameable(syntax: Syntax, described: Json) -> str:
    try:
        return syntax.type(described)
    except Unnameable:
        return "_"


def partial_function(syntax: Syntax, signature: Json, path: str, generics: Generics) -> Check:
    """Leaves the types that have no public name to inference."""
    inputs = [f"any::<{nameable(syntax, it)}>()" for _, it in signature["inputs"]]
    output = nameable(syntax, signature["output"] or {"tuple": []})
    call = f"let _: {output} = call{len(inputs)}({', '.join([*inputs, path])}); {KEEP_SIGNATURE}"
    return scoped(f"fn f{generics.declared}(){generics.where}", call)


def constant(syntax: Syntax, item: Item, path: str, generics: Generics = Generics()) -> Check:
    value = f"const {{ {path} }}" if item.kind != "static" else path
    line = f"let _: *const {nameable(syntax, item.inner['type'])} = &{value}; {KEEP_TYPE}"
    return scoped(f"fn f{generics.declared}(){generics.where}", line)


def arm(syntax: Syntax, item: Item, path: str, moves: bool) -> list[str]:
    """A match arm that names each field of a struct or variant, and its type."""
    shape, content = tagged(item.inner["kind"])
    ids = content if shape == "tuple" else content["fields"] if content else []
    is_open = item.is_open or None in ids or (isinstance(content, dict) and content["has_stripped_fields"])
    fields = {f"f{at}": Item(item.crate, it) for at, it in enumerate(ids) if it is not None}
    mode, pointer = ("", "") if moves else ("ref ", "*const ")
    if is_open or isinstance(content, dict):
        parts = [f"{name_of(it)}: {mode}{name}" for name, it in fields.items()] + [".."] * is_open
        lines = [f"{path} {{ {KEEP_PATH if is_open else CLOSED}", f"    {', '.join(parts)}", "} => {"]
    else:
        parts = f"({', '.join(mode + it for it in fields)})" if shape == "tuple" else ""
        lines = [f"{path}{parts} => {{ {CLOSED}"]
    for name, it in fields.items():
        lines.append(f"    let _: {pointer}{nameable(syntax, it.inner)} = {name}; // released: `{it['name']}`")
    return [*lines, "}"] if content else [f"{path}{' { .. }' * is_open} => {{}} {KEEP_PATH}"]


def contents(syntax: Syntax, item: Item, path: str) -> Iterator[Check]:
    generics = syntax.generics(item.inner["generics"])
    syntax = replace(syntax, self_type=path + angled(generics.arguments))
    # A new `Drop` would forbid moving fields out, and with that `..Default::default()`.
    moves = all(trait_name(it) != "Drop" for it in item.children("impls"))
    head = f"fn f{generics.declared}(it: {syntax.self_type}){generics.where}"
    if item.kind == "struct":
        yield scoped(head, "match it {", *arm(syntax, item, path, moves), "}")
        return
    variants = {f"{path}::{it['name']}": it for it in item.children("variants")}
    arms = [line for name, it in variants.items() for line in arm(syntax, it, name, moves)]
    yield scoped(head, f"match it {{ {KEEP_PATH if item.is_open else CLOSED}", *arms, *["_ => {}"] * item.is_open, "}")
    if not item.is_open and all(it.inner["kind"] == "plain" for it in variants.values()):
        number = -1
        for name, it in variants.items():
            number = int(it.inner["discriminant"]["value"]) if it.inner["discriminant"] else number + 1
            yield Check(f"const _: [(); 1] = [(); ({name} as i64 == {number}) as usize]; // released: keep the order")


def trait_name(block: Item) -> str | None:
    return block.inner["trait"] and block.inner["trait"]["path"].split("::")[-1]


def implementations(syntax: Syntax, item: Item) -> Iterator[Check]:
    """Inherent methods and constants, and implemented traits, including the automatic ones."""
    traits: dict[tuple[str, Generics], list[str]] = {}
    for block in item.children("implementations" if item.kind == "trait" else "impls"):
        it = block.inner
        if it["blanket_impl"] or it["is_negative"] or trait_name(block) in IGNORED_TRAITS:
            continue
        try:
            owner = replace(syntax, elided="'own").type(it["for"])
            inner = replace(syntax, self_type=owner)
            generics = inner.generics(it["generics"])
            if it["is_synthetic"]:
                implied = inner.generics(item.inner["generics"]).predicates
                generics += Generics((), tuple(one for one in implied if "?" not in one))
            if it["trait"]:
                types = [one for one in block.children("items") if one.kind == "assoc_type"]
                named = {one["name"]: nameable(inner, one.inner["type"]) for one in types}
                bindings = [f"{name} = {text}" for name, text in named.items() if text != "_"]
                bound = replace(inner, elided="'own").path(it["trait"], *bindings)
                generics += Generics(("'own",) * ("'own" in owner + bound))
                traits.setdefault((owner, generics), []).append(bound)
                continue
        except Unnameable:
            continue
        generics += Generics(("'own",) * ("'own" in owner))
        for member in block.children("items"):
            path = f"<{owner}>::{name_of(member)}"
            if member.kind == "function":
                yield from function(inner, member, path, generics)
            else:
                yield constant(inner, member, path, generics)
    for (owner, generics), bounds in traits.items():
        returns = f"Of<impl ?Sized + {' + '.join(sorted(bounds))}>"
        yield scoped(f"fn f{generics.declared}(it: Of<{owner}>) -> {returns}{generics.where}", f"it {KEEP_TRAITS}")


def trait_member(syntax: Syntax, member: Item) -> str:
    name, it = name_of(member), member.inner
    if member.kind == "assoc_type":
        return f"type {name} = Its{name};"
    if member.kind == "assoc_const":
        return f"const {name}: {syntax.type(it['type'])} = any(); {KEEP_TYPE}"
    generics = syntax.generics(it["generics"])
    inputs = ", ".join(f"{'self' if own == 'self' else '_'}: {syntax.type(one)}" for own, one in it["sig"]["inputs"])
    head = f"{'async ' * it['header']['is_async']}fn {name}{generics.declared}({inputs})"
    return f"{head}{syntax.returns(it['sig']['output'])}{generics.where} {{ any() }} {KEEP_SIGNATURE}"


def trait(syntax: Syntax, item: Item, path: str) -> Iterator[Check]:
    """Implements it with only its required items and with all, and uses it as a bound and an object."""
    own, members = syntax.generics(item.inner["generics"]), item.children("items")
    bound, parents = path + angled(own.arguments), syntax.bounds(item.inner["bounds"])
    types = {it["name"]: syntax.bounds(it.inner["bounds"]) for it in members if it.kind == "assoc_type"}
    its = Generics(tuple(f"Its{it}" for it in types), tuple(f"Its{it}: {types[it]}" for it in types))
    user = Generics(("Any",), (f"Self: {parents}",)) + its
    required = [it for it in members if not (it.inner.get("has_body") or it.inner.get("value"))]
    for chosen in (required, members):
        yield scoped(
            f"struct User<T>(T);\nimpl{(own + user).declared} {bound} {ADD_DEFAULT}\n"
            f"for User<(Any, {''.join(f'Of<{it}>, ' for it in its.names)})>{(own + user).where}",
            *(trait_member(syntax, it) for it in chosen),
        )
    generics = own + Generics(("Any",), (f"Any: ?Sized + {bound}",))
    for owner, bounds in {"Any": parents, **{f"Any::{it}": types[it] for it in types}}.items():
        if bounds := " + ".join(it for it in bounds.split(" + ") if not it.startswith("?")):
            head = f"fn f{generics.declared}(it: Of<{owner}>) -> Of<impl ?Sized + Anything + {bounds}>"
            yield scoped(head + generics.where, f"it {KEEP_TRAITS}")
    if item.inner["is_dyn_compatible"]:
        erased = path + angled([*own.arguments, *(f"{it} = Its{it}" for it in types)])
        line = f"let _: &dyn {erased}; // released: keep it usable as `dyn`"
        yield scoped(f"fn f{(own + its).declared}(){(own + its).where}", line)


def same_type(syntax: Syntax, item: Item, paths: list[str]) -> Iterator[Check]:
    generics = syntax.generics(item.inner["generics"])
    first, *others = [path + angled(generics.arguments) for path in paths]
    if item.kind == "type_alias":
        others.append(nameable(syntax, item.inner["type"]))
    # Parameters that have a default may be left out.
    defaults = [tagged(it["kind"])[1].get("default") for it in item.inner["generics"]["params"]]
    lines = [f"let _: Of<{other}> = it; {KEEP_PATH}" for other in others]
    if any(defaults):
        short = angled(name for name, it in zip(generics.arguments, defaults) if not it)
        full = angled(nameable(syntax, it) if it else name for name, it in zip(generics.arguments, defaults))
        lines.append(f"let _: Of<{paths[0]}{short}> = Of::<{paths[0]}{full}>; {KEEP_TYPE}")
    yield scoped(f"fn f{generics.declared}(\n    it: Of<{first}> {KEEP_PATH}\n){generics.where}", *lines)


def checks_of(syntax: Syntax, item: Item, paths: list[str]) -> Iterator[Check]:
    match item.kind:
        case "struct" | "enum":
            yield from same_type(syntax, item, paths)
            yield from contents(syntax, item, paths[0])
            yield from implementations(syntax, item)
        case "type_alias":
            yield from same_type(syntax, item, paths)
        case "function":
            yield from (check for path in paths for check in function(syntax, item, path))
        case "constant" | "static":
            yield from (constant(syntax, item, path) for path in paths)
        case "trait":
            yield from (check for path in paths for check in trait(syntax, item, path))
            yield from implementations(syntax, item)
        case "module" | "variant" | "macro":
            yield from map(imported, paths)
        case other:
            raise NotImplementedError(f"{paths[0]}: {other}")


def imported(path: str) -> Check:
    return Check(f"use {path} as _; {KEEP_PATH}")


def all_checks(workspace: Workspace) -> list[Check]:
    found = list(map(imported, sorted(workspace.foreign)))
    for item, paths in sorted(workspace.paths.items(), key=lambda it: it[1]):
        found += checks_of(Syntax(workspace, item.crate), item, paths)
    return list(dict.fromkeys(found))
