//! `label_replace` and `label_join`.

use super::labels::{Derived, is_label_name, set};
use super::node::{Node, Vector, require_distinct};
use super::pattern;
use crate::prometheus::budget::Budget;
use crate::prometheus::error::{Error, Result};
use crate::store::{Label, read_label};

/// Nested calls could otherwise multiply the length of a value until it filled the memory.
const MAX_VALUE_BYTES: usize = 16 << 10;
/// The compiled size of one pattern. A usual one takes a hundredth of it.
const MAX_PATTERN_BYTES: usize = 256 << 10;

pub(crate) fn plan_replace(
    input: Node<Vector>,
    strings: &[&str],
    budget: &Budget,
) -> Result<Node<Vector>> {
    let [target, template, source, pattern] = *strings else { return Err(Error::Internal) };
    budget.hold(MAX_PATTERN_BYTES)?;
    let regex = pattern::translate(pattern)
        .and_then(|translated| pattern::compile(&translated, MAX_PATTERN_BYTES))
        .map_err(|error| match error {
            Error::BadData(_) => Error::Execution(format!(
                "invalid regular expression in label_replace(): {pattern}"
            )),
            other => other,
        })?;
    check_name(target, "destination", "label_replace")?;
    let (template, source) = (template.to_owned(), source.to_owned());
    let references = template.matches('$').count();
    Ok(set_label(input, target, move |labels| {
        let original = read_label(labels, &source);
        let Some(captures) = regex.captures(original) else { return Ok(None) };
        check_len(template.len() + references * original.len())?;
        let mut value = String::new();
        captures.expand(&template, &mut value);
        Ok(Some(value))
    }))
}

pub(crate) fn plan_join(input: Node<Vector>, strings: &[&str]) -> Result<Node<Vector>> {
    let [target, separator, sources @ ..] = strings else { return Err(Error::Internal) };
    sources.iter().try_for_each(|source| check_name(source, "source", "label_join"))?;
    check_name(target, "destination", "label_join")?;
    let separator = (*separator).to_owned();
    let sources: Vec<String> = sources.iter().copied().map(str::to_owned).collect();
    Ok(set_label(input, target, move |labels| {
        let parts: Vec<&str> = sources.iter().map(|source| read_label(labels, source)).collect();
        check_len(parts.iter().map(|part| part.len() + separator.len()).sum())?;
        Ok(Some(parts.join(&separator)))
    }))
}

/// Sets the label `target` of each series for which `compute` yields a value.
fn set_label(
    mut input: Node<Vector>,
    target: &str,
    compute: impl Fn(&[Label]) -> Result<Option<String>> + 'static,
) -> Node<Vector> {
    let (target, mut derived) = (target.to_owned(), Derived::default());
    Node::new(move |context, at_ms| {
        let mut vector = input.evaluate(context, at_ms)?;
        for element in &mut vector {
            element.labels = derived.find_or_try(element.labels, &mut context.labels, |sets| {
                let mut labels = sets.get(element.labels).to_vec();
                if let Some(value) = compute(&labels)? {
                    set(&mut labels, &target, &value);
                }
                Ok(labels)
            })?;
        }
        require_distinct(vector)
    })
}

fn check_name(name: &str, role: &str, function: &str) -> Result<()> {
    if is_label_name(name) {
        return Ok(());
    }
    Err(Error::Execution(format!("invalid {role} label name in {function}(): {name}")))
}

fn check_len(bytes: usize) -> Result<()> {
    if bytes <= MAX_VALUE_BYTES {
        return Ok(());
    }
    Err(Error::Unsupported(format!("label values of more than {} KiB", MAX_VALUE_BYTES >> 10)))
}
