//! Joins typed texts and their citations without changing them.

use super::format::cite;
use evidence::display::end_sentence;
use ledger::id::EvidenceId;
use ledger::model::event::{CitationKind, Cite};
use ledger::model::state::State;
use ledger::rules::evidence_behind;
use ledger::text::{citations, single_line, skip_cited_lines};

/// A typed text on one line, without the cited lines that it starts with.
pub(super) fn to_sentence(text: &str) -> String {
    single_line(skip_cited_lines(text))
}

/// Joins texts, with a full stop between two where the first has none.
pub(super) fn join_sentences(texts: impl IntoIterator<Item = String>) -> String {
    let join = |start: String, next: String| {
        let start = if start.ends_with(':') { start } else { end_sentence(&start) };
        format!("{start} {next}")
    };
    texts.into_iter().filter(|text| !text.is_empty()).reduce(join).unwrap_or_default()
}

/// Appends the `evidence` that `text` does not cite yet, directly or through a finding.
pub(super) fn cite_remaining(
    state: &State,
    text: &str,
    evidence: impl IntoIterator<Item = EvidenceId>,
) -> String {
    let to_cite = |(id, line)| Cite { id, line, how: CitationKind::RestsOn };
    let inline: Vec<Cite> = citations(text).into_iter().map(to_cite).collect();
    let mut cited = evidence_behind(state, &inline);
    let inline_count = cited.len();
    for id in evidence {
        if !cited.contains(&id) {
            cited.push(id);
        }
    }
    format!("{text}{}", cite(cited.into_iter().skip(inline_count))).trim_start().to_owned()
}

/// For what `format_count` cannot inflect, such as `1 hypothesis is` or `6 hypotheses are`.
pub(super) fn count_of(count: usize, singular: &str, plural: &str) -> String {
    format!("{count} {}", if count == 1 { singular } else { plural })
}
