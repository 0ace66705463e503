//! Infers the data type of each key of a Jepsen history, and converts calls to operations.

use super::calls::{Call, Calls, Function};
use super::edn::Form;
use super::values::{Values, content, element};
use super::{Error, Imported};
use crate::history::{Action, Operation, Suffix, Value};
use crate::sets::{SetAction, SetOperation};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Model {
    /// Any value. Strings can be appended to.
    Register,
    List,
    Counter,
    Set,
}

/// Fills in the numbers of keys, the values and the operations.
pub fn convert(calls: &Calls, imported: &mut Imported) -> Result<(), Error> {
    let is_nameless = calls.all.iter().any(|it| it.key.is_none());
    let nameless = if is_nameless { imported.keys.place("") } else { 0 };
    let key_of = |call: &Call| call.key.unwrap_or(nameless);
    imported.models = models(calls, imported.keys.number(0..).len(), key_of)?;
    imported.operations.reserve_exact(calls.all.len());
    for call in &calls.all {
        let (key, values) = (key_of(call), &mut imported.values);
        let (Call { client, outcome, .. }, model) = (*call, imported.models[key as usize]);
        let [invoked_us, ended_us] = [call.invoked, call.ended].map(u64::from);
        if model == Model::Set {
            let action = calls.with_value(call, |form| set_action(call, form, values))??;
            imported.sets.push(SetOperation { client, key, action, invoked_us, ended_us, outcome });
            continue;
        }
        imported.operations.push(Operation {
            client,
            key,
            action: calls.with_value(call, |form| model.action(call, form, values))??,
            version: None,
            is_update: false,
            invoked_us,
            ended_us,
            outcome,
        });
    }
    Ok(())
}

fn models(calls: &Calls, keys: usize, key_of: impl Fn(&Call) -> u32) -> Result<Vec<Model>, Error> {
    // Whether the first read that returned anything returned a collection: by key, and of all.
    let (mut are_collections, mut usual) = (vec![None; keys], None);
    for call in calls.all.iter().filter(|it| it.function == Function::Read && it.has_value()) {
        let known = &mut are_collections[key_of(call) as usize];
        if known.is_none() {
            *known =
                calls.with_value(call, |it| (!it.is_nil()).then(|| it.elements().is_some()))?;
            usual = usual.or(*known);
        }
    }
    let mut models = vec![None; keys];
    for call in calls.all.iter().filter(|it| it.function != Function::Read) {
        let key = key_of(call) as usize;
        if matches!(models[key], None | Some(Model::Register)) {
            let is_collection = are_collections[key].or(usual).unwrap_or_default();
            models[key] = Some(Model::implied(calls, call, is_collection)?);
        }
    }
    // A key that is only read is like the others, so that `0` or `[]` means empty.
    let unwritten = models.iter().flatten().next().copied().unwrap_or(Model::Register);
    Ok(models.iter().map(|it| it.unwrap_or(unwritten)).collect())
}

impl Model {
    fn implied(calls: &Calls, write: &Call, is_collection: bool) -> Result<Model, Error> {
        let is = |test: fn(&Form) -> bool| calls.with_value(write, test);
        Ok(match write.function {
            Function::Add if is_collection || is(|it| it.integer().is_none())? => Model::Set,
            Function::Remove => Model::Set,
            Function::Add | Function::Increment | Function::Decrement => Model::Counter,
            Function::Append if is_collection || is(|it| !it.is_string())? => Model::List,
            _ => Model::Register,
        })
    }

    fn action(self, call: &Call, form: &Form, values: &mut Values) -> Result<Action, Error> {
        let amount = || if form.is_nil() { Ok(1) } else { number(form) };
        Ok(match (call.function, self) {
            _ if !call.has_value() => Action::Read(Value::NOTHING),
            (Function::Read, _) => Action::Read(self.value(form, values)?),
            (Function::Write, _) => Action::Write(self.value(form, values)?),
            (Function::Delete, _) => Action::Delete,
            (Function::Cas, _) => {
                let (old, new) = form.pair().ok_or_else(|| form.error("[EXPECTED NEW]"))?;
                let (expected, new) = (self.value(old, values)?, self.value(new, values)?);
                Action::CompareAndSet { expected, new }
            }
            (Function::Append, Model::Register | Model::List) => {
                let suffix = if self == Model::List {
                    element(form)
                } else {
                    Suffix::of(content(form).as_bytes())
                };
                values.named(Value::NOTHING.with(suffix), form.text);
                Action::Append(suffix)
            }
            (Function::Add | Function::Increment, Model::Counter) => Action::Increment(amount()?),
            (Function::Decrement, Model::Counter) => Action::Increment(amount()?.wrapping_neg()),
            _ => return Err(self.mismatch(call)),
        })
    }

    fn mismatch(self, call: &Call) -> Error {
        let problem =
            format!("cannot {:?}: other operations use this key as a {self:?}", call.function);
        Error::new(call.line as usize, problem.to_lowercase())
    }

    pub fn value(self, form: &Form, values: &mut Values) -> Result<Value, Error> {
        Ok(match self {
            _ if form.is_nil() => Value::NOTHING,
            Model::Counter => Value(number(form)?.cast_unsigned()),
            Model::List => {
                let elements = form.elements().ok_or_else(|| form.error("a list"))?;
                values.named(
                    elements.iter().map(element).fold(Value::NOTHING, Value::with),
                    form.text,
                )
            }
            Model::Register | Model::Set => values.of(form),
        })
    }
}

fn set_action(call: &Call, form: &Form, values: &mut Values) -> Result<SetAction, Error> {
    Ok(match call.function {
        Function::Add => SetAction::Add(values.of(form)),
        Function::Remove => SetAction::Remove(values.of(form)),
        Function::Read if !call.has_value() || form.is_nil() => SetAction::Read(Vec::new()),
        Function::Read => {
            let elements = form.elements().ok_or_else(|| form.error("a set"))?;
            SetAction::Read(elements.iter().map(|it| values.of(it)).collect())
        }
        _ => return Err(Model::Set.mismatch(call)),
    })
}

fn number(form: &Form) -> Result<i64, Error> {
    let number = form.integer().and_then(|it| it.try_into().ok());
    number.ok_or_else(|| form.error("a whole number of 64 bits, because the key is a counter"))
}
