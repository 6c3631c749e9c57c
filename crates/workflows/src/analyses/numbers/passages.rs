//! Divides a text into its prose and its captions, which are checked against different evidence.
//!
//! A caption is checked only against what its figure shows. The prose is checked against all that
//! the text cites or shows. A figure's options are not checked.

use ledger::id::AnyId;
use ledger::model::state::State;
use ledger::text::citations;
use ledger::text::figure::{FoundFigure, find_figures};
use service_types::numbers::Claim;

const CAPTION_START: &str = "![";

pub(super) struct Passage {
    /// Where it starts in the whole text, in bytes.
    pub offset: usize,
    pub claim: Claim,
}

/// The prose comes first.
pub(super) fn split(state: &State, claim: &Claim) -> Vec<Passage> {
    let mut prose = claim.clone();
    if !claim.text.contains(CAPTION_START) || state.predates_editor() {
        return vec![Passage { offset: 0, claim: prose }];
    }
    let mut passages = Vec::new();
    let mut images = Vec::new();
    for found in find_figures(&claim.text) {
        let subject = found.figure.subject;
        let mut shown = vec![subject];
        shown.extend(found.figure.evidence.map(AnyId::from));
        shown.extend(list_measurements(state, subject));
        if is_image(state, subject) {
            images.push(subject);
        } else {
            prose.cites.extend(&shown);
        }
        prose.text.replace_range(found.range.clone(), &" ".repeat(found.range.len()));
        passages.extend(read_caption(&claim.text, &found, shown));
    }
    // An image cannot be searched, so citing it would excuse every wrong number of a long text.
    if prose.cites.is_empty() && citations(&prose.text).is_empty() {
        prose.cites = images;
    }
    passages.insert(0, Passage { offset: 0, claim: prose });
    passages
}

/// The results before and after a measured action. Empty for any other item.
pub(super) fn list_measurements(state: &State, id: AnyId) -> Vec<AnyId> {
    let AnyId::ActionId(id) = id else { return Vec::new() };
    match state.actions.get(&id).and_then(|action| action.measured.as_ref()) {
        Some((_, before, after)) => vec![before.evidence.into(), after.evidence.into()],
        None => Vec::new(),
    }
}

fn is_image(state: &State, id: AnyId) -> bool {
    let AnyId::EvidenceId(id) = id else { return false };
    state.find_blob(id).is_some_and(|blob| blob.media_type.starts_with("image/"))
}

/// Takes the caption as it was typed, so that its offsets are those of the text.
fn read_caption(source: &str, found: &FoundFigure, cites: Vec<AnyId>) -> Option<Passage> {
    let subject = found.figure.subject;
    let markdown = source.get(found.range.clone())?.strip_prefix(CAPTION_START)?;
    let end = markdown.find(&format!("]({subject}")).or_else(|| markdown.rfind("]("))?;
    let mut text = markdown.get(..end)?.to_owned();
    // The check prefers the lines that a text cites.
    let quoted = found.figure.evidence.map_or(subject, AnyId::from);
    text.extend(found.figure.lines.iter().map(|line| format!("\n{quoted}:{line}")));
    Some(Passage {
        offset: found.range.start + CAPTION_START.len(),
        claim: Claim::new(text, cites),
    })
}
