//! Finds the conditions of a search that miss what they are meant to match.

use super::alternatives::{self, Alternative, Fault};
use super::checks::{Checks, Counts, describe_count, exists, ignored, match_all, without};
use super::condition::Operator;
use super::filter::Leaf;
use super::{Search, fields, partial, time};
use crate::query_diagnosis::{Cause, FoundCause, Planned};
use serde_json::Value;
use std::collections::HashSet;
use std::rc::Rc;

/// Bounds the size of a probe.
const MAX_SUSPECTS: usize = 6;

pub(super) type Faults<'a> = Vec<(&'a Leaf, Fault)>;

pub(super) fn explain(search: &Search<'_>) -> Planned<FoundCause> {
    let leaves = search.filter.list_leaves()?;
    let whole = search.filter.to_clause();
    let clauses = [match_all(), whole.clone()].into_iter().chain(list_checks(&leaves));
    let counts = search.count(&Checks::of(clauses))?;
    if !counts.has(&match_all()) {
        return time::explain_empty_window(search);
    }
    if counts.has(&whole) {
        return fields::explain_aggregations(search, counts.get(&whole));
    }
    let suspects = list_suspects(&leaves, &counts);
    let faults = find_faults(search, suspects.get(..MAX_SUSPECTS).unwrap_or(&suspects), &counts)?;
    match faults.first() {
        Some((_, first)) => confirm(search, first.cause, &faults),
        None => explain_absence(search, &suspects, &counts),
    }
}

/// While a required condition matches nothing, correcting an optional one cannot help.
fn list_suspects<'a>(leaves: &'a [Leaf], counts: &Counts) -> Vec<&'a Leaf> {
    let is_suspect = |leaf: &&Leaf| !counts.has(&leaf.clause) || has_unindexed(leaf, counts);
    let is_required = |leaf: &&Leaf| !leaf.groups.iter().any(|group| counts.has(group));
    let mut suspects: Vec<_> = leaves.iter().filter(is_suspect).collect();
    if suspects.iter().any(|leaf| is_required(leaf) && !counts.has(&leaf.clause)) {
        suspects.retain(is_required);
    }
    suspects
}

fn list_checks(leaves: &[Leaf]) -> Vec<Value> {
    let (mut checks, mut seen) = (Vec::new(), HashSet::new());
    for leaf in leaves {
        checks.push(leaf.clause.clone());
        checks.extend(leaf.condition.field.as_deref().map(exists));
        checks.extend(list_unindexed(leaf));
        let groups = leaf.groups.iter().filter(|group| seen.insert(Rc::as_ptr(group)));
        checks.extend(groups.map(|group| Value::clone(group)));
    }
    checks
}

/// Clauses for documents that have a value which the condition cannot see. Some versions do not
/// record those in `_ignored`.
fn list_unindexed(leaf: &Leaf) -> Vec<Value> {
    let Some(field) = &leaf.condition.field else { return Vec::new() };
    let only_in_parent =
        leaf.condition.parent_field().map(|parent| without(field, &exists(parent)));
    [ignored(field)].into_iter().chain(only_in_parent).collect()
}

pub(super) fn has_unindexed(leaf: &Leaf, counts: &Counts) -> bool {
    list_unindexed(leaf).iter().any(|clause| counts.has(clause))
}

fn find_faults<'a>(
    search: &Search<'_>,
    suspects: &[&'a Leaf],
    counts: &Counts,
) -> Planned<Faults<'a>> {
    let sample = suspects.iter().find_map(|leaf| fields::select_omitted(&leaf.condition, counts));
    let mut faults =
        try_alternatives(search, suspects, sample, |leaf| alternatives::list(leaf, counts))?;
    let mut rest = suspects.to_vec();
    rest.retain(|leaf| faults.iter().all(|(explained, _)| explained.clause != leaf.clause));
    match fields::inspect(search, &rest, counts)? {
        Some(found) => faults.extend(found),
        None if faults.is_empty() && search.is_unrestricted() => {
            faults = try_alternatives(search, &rest, None, |leaf| {
                let within = partial::list_alternatives(&leaf.condition);
                let similar = alternatives::search_similar_terms(&leaf.condition)
                    .filter(|_| !counts.has(&leaf.clause));
                within.into_iter().chain(similar).collect()
            })?;
        }
        None => {}
    }
    Ok(faults)
}

fn try_alternatives<'a>(
    search: &Search<'_>,
    leaves: &[&'a Leaf],
    sample: Option<(&str, Value)>,
    list: impl Fn(&Leaf) -> Vec<Alternative>,
) -> Planned<Faults<'a>> {
    let checks = Checks::of(leaves.iter().flat_map(|leaf| list(leaf)).map(|one| one.clause));
    if checks.clauses.is_empty() {
        return Ok(Vec::new());
    }
    let (sampled_field, sample) = sample.unzip();
    let counts = search.count(&Checks { sample, ..checks })?;
    let find_fault = |leaf: &&'a Leaf| {
        let matched =
            list(leaf).into_iter().find(|one| counts.has(&one.clause)).map(|one| one.fault);
        let omitted = (sampled_field
            .filter(|field| leaf.condition.field.as_deref() == Some(*field)))
        .and_then(|field| fields::find_omitted_value(&leaf.condition, field, &counts, false));
        Some((
            *leaf,
            match omitted {
                Some(fault) => {
                    Fault { replacement: matched.and_then(|one| one.replacement), ..fault }
                }
                None => matched?,
            },
        ))
    };
    Ok(leaves.iter().filter_map(find_fault).collect())
}

/// Runs the corrected search. A fault whose correction changes nothing is not the cause.
fn confirm(search: &Search<'_>, cause: Cause, faults: &Faults<'_>) -> Planned<FoundCause> {
    let mut texts: Vec<_> = faults.iter().map(|(_, fault)| fault.explanation.as_str()).collect();
    texts.dedup();
    let verdict = FoundCause::new(cause, texts.join(" "));
    let replacements: Vec<_> = (faults.iter())
        .filter_map(|(leaf, fault)| Some((*leaf, fault.replacement.as_ref()?)))
        .collect();
    let corrected = search.filter.replace(&replacements);
    let correction = corrected.to_query(search.index, search.time_field);
    if replacements.is_empty() || correction.is_none() {
        return Ok(verdict);
    }
    let clause = corrected.to_clause();
    let count = search.count(&Checks::of([clause.clone()]))?.get(&clause);
    let uncorrected = faults
        .iter()
        .map(|(_, fault)| fault)
        .find(|fault| fault.replacement.is_none() || fault.cause == Cause::UnknownField);
    Ok(match (count, uncorrected) {
        (1.., _) => verdict
            .with_note(&format!("The suggested query matches {}.", describe_count(count)))
            .with_correction(correction),
        (0, Some(fault)) => FoundCause { cause: fault.cause, ..verdict },
        (0, None) => FoundCause { cause: Cause::Unknown, ..verdict }
            .with_note("However, the search is still empty with that corrected."),
    })
}

fn explain_absence(
    search: &Search<'_>,
    suspects: &[&Leaf],
    counts: &Counts,
) -> Planned<FoundCause> {
    let documents = describe_count(counts.get(&match_all()));
    let text = match suspects.iter().find(|leaf| !counts.has(&leaf.clause)) {
        Some(leaf) => format!("Of {documents} in this time range, none matches `{}`.", leaf.text),
        None => format!("Of {documents} in this time range, none meets the conditions together."),
    };
    let is_unchecked = |leaf: &&Leaf| leaf.condition.operator == Operator::Opaque;
    let is_hidden = |leaf: &&Leaf| {
        let was_searched =
            leaf.condition.parent_field().is_some() && leaf.condition.operator != Operator::Pattern;
        has_unindexed(leaf, counts) && !was_searched
    };
    let may_be_partial = |leaf: &&Leaf| {
        !counts.has(&leaf.clause) && !partial::list_alternatives(&leaf.condition).is_empty()
    };
    let doubt = if suspects.len() > MAX_SUSPECTS || suspects.iter().any(is_unchecked) {
        "Not every condition could be examined."
    } else if suspects.iter().any(is_hidden) {
        "Some values are not indexed, and could not be searched."
    } else if !search.is_unrestricted() && suspects.iter().any(may_be_partial) {
        "It may be a part of a longer term, which is not checked while the source is restricted."
    } else {
        return time::check_undated(search, FoundCause::new(Cause::NoFault, text));
    };
    Ok(FoundCause::new(Cause::Unknown, text).with_note(doubt))
}
