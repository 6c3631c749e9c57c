//! A short update to paste into a chat: the status, the impact, the next step, the time of the next
//! update and the link. Its readers cannot open an ID, so it has none.

use crate::item_title::quote_title;
use crate::wording::status_label;
use evidence::display::capitalize;
use evidence::secrets::mask;
use ledger::id::{AnyId, Slug};
use ledger::model::state::{AuthoredText, State};
use ledger::rules::stale::{
    Invalidation, Purpose, check_live_summary, describe_retractions, list_invalidations,
};
use ledger::text::{citations, one_line, skip_cited_lines};

/// `base` is the server URL without a trailing slash. Empty before the incident is opened.
pub fn chat_copy(state: &State, slug: &Slug, base: &str) -> String {
    let Some(incident) = &state.incident else { return String::new() };
    let stale = check_live_summary(state);
    let updates = [
        ("Status", state.stand.last().map(AsRef::as_ref), Purpose::Report, stale.status),
        ("Impact", state.impact.last().map(AsRef::as_ref), Purpose::Report, stale.impact),
        ("Next step", state.next_step(), Purpose::Plan, stale.next_step),
    ];
    let mut lines = vec![format!(
        "{} · SEV {} · {}",
        incident.title,
        incident.severity,
        status_label(incident)
    )];
    for (label, update, purpose, warning) in updates {
        let Some(update) = update.filter(|update| !update.text.is_empty()) else { continue };
        let text = describe_update(state, update, purpose, warning);
        lines.push(format!("{label} ({} UTC): {text}", update.stamp.at.short()));
    }
    lines.extend(state.update_due.map(|due| format!("Next update: {} UTC", due.short())));
    lines.push(format!("{base}/i/{slug}"));
    mask(&lines.join("\n")).into_owned()
}

/// A refuted text is replaced by what overtook it, because a reader may see only a part of the
/// message, and nobody can correct it there. For the same reason, any other warning comes first.
fn describe_update(
    state: &State,
    update: &AuthoredText,
    purpose: Purpose,
    warning: Option<String>,
) -> String {
    let invalidations = list_invalidations(state, update, purpose);
    if !invalidations.is_empty() {
        let reasons: Vec<String> = invalidations.iter().map(Invalidation::describe).collect();
        return format!("Out of date. {}", spell_out(state, &reasons.join(" ")));
    }
    let text = spell_out(state, &update.text);
    if describe_retractions(state, update).is_some() {
        return format!("Depends on a retracted claim. It said: {text}");
    }
    match warning {
        Some(why) => format!("Out of date. {} It said: {text}", spell_out(state, &why)),
        None => text,
    }
}

/// Markdown as one line of plain text. An item that a sentence names is given by its title, or by
/// its kind if the text has that title already.
fn spell_out(state: &State, source: &str) -> String {
    let name_kind = |id: AnyId| format!("this {}", id.name_kind().to_lowercase());
    let plain = one_line(skip_cited_lines(source), usize::MAX);
    replace_ids(&plain, &list_cited(state, source), |id| {
        let title = quote_title(state, id);
        if plain.contains(title.trim_matches(['“', '”', '…'])) {
            return name_kind(id);
        }
        replace_ids(&title, &list_cited(state, &title), name_kind)
    })
}

/// Leaves out what only looks like an ID, such as `P-99`.
fn list_cited(state: &State, source: &str) -> Vec<AnyId> {
    citations(source).into_iter().map(|(id, _)| id).filter(|id| state.has(*id)).collect()
}

/// Drops the parentheses that hold only `cited` IDs, and gives each other one its `name`.
fn replace_ids(plain: &str, cited: &[AnyId], name: impl Fn(AnyId) -> String) -> String {
    // A citation may end in a line or a range of lines, as `E-3:12-15` does.
    let find_id = |word: &str| {
        let id: AnyId = word.split(':').next()?.parse().ok()?;
        (cited.contains(&id) && !word.contains(' ')).then_some(id)
    };
    let mut parts = plain.split(" (");
    let mut text = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.split_once(')') {
            Some((aside, rest)) if aside.split(", ").all(|word| find_id(word).is_some()) => {
                text.push_str(rest);
            }
            _ => text.extend([" (", part]),
        }
    }
    let mut out = String::new();
    let ends_word = |letter: char| !letter.is_alphanumeric() && !"-:".contains(letter);
    for piece in text.split_inclusive(ends_word) {
        let word = piece.trim_end_matches(|letter: char| !letter.is_alphanumeric());
        let starts_sentence = out.is_empty() || out.ends_with(". ");
        out.push_str(&match find_id(word).map(&name) {
            Some(name) if starts_sentence => piece.replacen(word, &capitalize(&name), 1),
            Some(name) => piece.replacen(word, &name, 1),
            None => piece.to_owned(),
        });
    }
    out
}
