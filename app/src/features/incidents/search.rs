//! Searches all incidents. A claim from another incident can be copied only as an untested hypothesis.

use crate::api::hypotheses::NoteHunch;
use crate::api::read;
use crate::format::{capitalize, count};
use crate::layout::site_page::{in_site_frame, load_site_page};
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::outcome::OutcomeBadge;
use crate::ui::reactive::resource;
use crate::ui::status::{Tone, badge, empty_state};
use crate::ui::submission::Submission;
use ledger::id::{AnyId, Slug};
use ledger::model::search::split_terms;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use service_types::records::{Hit, Hits, Incidents};
use std::ops::Range;
use views::chip::ItemStatus;

/// Shorter words match inside too many others to be worth highlighting.
const MIN_HIGHLIGHT_BYTES: usize = 3;

#[component]
pub fn SearchPage() -> impl IntoView {
    let query = use_query_map();
    // The incident that the search was started from. The frame's forms read it too, so it must be
    // there before the first render: the server may render twice, and the browser only once.
    if let Some(slug) = query.get_untracked().get("into").filter(|slug| !slug.is_empty()) {
        provide_context(Slug(slug));
    }
    let text = move || query.read().get("q").unwrap_or_default();
    let page = resource(text, |text| load_site_page(read::search(text)));
    in_site_frame("Search", page, render)
}

fn render(_: Incidents, hits: Hits) -> AnyView {
    let text = use_query_map().get_untracked().get("q").unwrap_or_default();
    let origin = use_context::<Slug>();
    let results = result_list(&hits, &text, origin.as_ref());
    let back = origin.as_ref().map(|slug| {
        view! { <a class="link push" href=format!("/i/{slug}")>"Back to the incident"</a> }
    });
    let is_blank = text.is_empty();
    view! {
        <header class="page-header"><h1>"Search"</h1> {back}</header>
        <form class="cluster" method="get" action="/search" role="search">
            <input
                class="input grow"
                type="search"
                name="q"
                value=text
                maxlength="200"
                autocomplete="off"
                autofocus=is_blank
                aria-label="Search all incidents"
                placeholder="Words, “a phrase”, hosts or an ID"
            />
            {origin.map(|slug| hidden("into", slug))}
            <button class="button primary">"Search"</button>
        </form>
        <section class="card">{results}</section>
    }
    .into_any()
}

fn result_list(found: &Hits, text: &str, origin: Option<&Slug>) -> AnyView {
    let words = split_terms(&text.to_lowercase());
    if found.hits.is_empty() {
        let (title, hint) = if found.too_short {
            ("Search term too short", "Enter a word of at least three characters.")
        } else if words.is_empty() {
            ("Search all incidents", "Find queries, findings, hypotheses and notes.")
        } else {
            ("No results", "No text contains all of these words and phrases.")
        };
        return empty_state(Icon::Search, title, hint, None);
    }
    let total = count(found.hits.len(), "result", "results");
    let total =
        if found.more { format!("First {total}. Add a word to narrow them.") } else { total };
    let rows = found.hits.iter().enumerate().map(|(index, hit)| {
        let form = origin.filter(|slug| **slug != hit.slug).and_then(|_| hunch_form(hit, index));
        view! { <li class="row multiline">{describe_hit(hit, &words)} {form}</li> }
    });
    view! {
        <p class="card-header meta" role="status">{total}</p>
        <ol class="search-results" aria-label="Results">{rows.collect_view()}</ol>
    }
    .into_any()
}

fn describe_hit(hit: &Hit, words: &[String]) -> AnyView {
    let chip = hit.chip.as_ref();
    let (name, href) = match (hit.thing, &hit.section) {
        (Some(id), _) => (id.is_shown().then(|| id.to_string()), format!("/i/{}/{id}", hit.slug)),
        (None, Some(section)) => (
            Some("Post-mortem".to_owned()),
            format!("/i/{}/post-mortem?view=preview#{}", hit.slug, section.key),
        ),
        (None, None) => (Some("Incident".to_owned()), format!("/i/{}", hit.slug)),
    };
    let text = chip.map_or(&hit.excerpt, |chip| &chip.text);
    let count_words =
        |text: &str| words.iter().filter(|word| text.to_lowercase().contains(*word)).count();
    let warning = || hit.warning.as_ref().map(|text| badge(Tone::Warning, Icon::Warn, text));
    let adds_words =
        chip.is_some() && count_words(text) < words.len() && count_words(&hit.excerpt) > 0;
    let excerpt = adds_words.then(|| {
        view! { <p class="meta">"Found in: " {highlight(&hit.excerpt, words)} " " {warning()}</p> }
    });
    let status = chip.map(|chip| chip.standing);
    let text = match status {
        Some(ItemStatus::Fallen) => view! { <s>{highlight(text, words)}</s> }.into_any(),
        _ => highlight(text, words),
    };
    let outcome =
        chip.and_then(|chip| chip.shown.clone()).map(|shown| view! { <OutcomeBadge shown/> });
    let mark = name.map(|name| view! { " " <span class="chip">{name}</span> });
    // The router would scroll to the section before the report has loaded.
    let rel = hit.section.is_some().then_some("external");
    view! {
        <div class="stack tight grow">
            <a href=href rel=rel>{text} {mark}</a>
            {excerpt}
            <div class="cluster">
                {status.map_or_else(warning, status_badge)} {outcome}
                <span class="meta">{describe_origin(hit)}</span>
            </div>
        </div>
    }
    .into_any()
}

fn describe_origin(hit: &Hit) -> String {
    let section = hit.section.as_ref().map(|section| section.name.clone());
    let kind = section.or_else(|| hit.chip.as_ref().map(|chip| capitalize(chip.name_kind())));
    let kind = kind.map(|kind| format!("{kind} · "));
    let closed = if hit.closed { " (closed)" } else { "" };
    format!("{}{}{closed} · {} UTC", kind.unwrap_or_default(), hit.title, hit.at.day_time())
}

fn status_badge(status: ItemStatus) -> Option<AnyView> {
    Some(match status {
        ItemStatus::Fallen => badge(Tone::Danger, Icon::Undo, "Retracted"),
        ItemStatus::CitesFallen => badge(Tone::Warning, Icon::Warn, "Depends on a retracted claim"),
        ItemStatus::Refuted => badge(Tone::Neutral, Icon::No, "Ruled out"),
        _ => return None,
    })
}

fn hunch_form(hit: &Hit, index: usize) -> Option<AnyView> {
    let id = hit.thing.filter(|id| matches!(id, AnyId::FindingId(_) | AnyId::HypothesisId(_)))?;
    let chip = hit.chip.as_ref().filter(|chip| chip.standing != ItemStatus::Fallen)?;
    // Code spans keep the other incident's IDs from becoming citations.
    let hunch = format!("As in `{}/{id}`: `{}`", hit.slug, chip.text.replace('`', "'"));
    let form = view! {
        <CommandForm action={Submission::to::<NoteHunch>()} name=format!("hunch-{index}")>
            {hidden("text", hunch)} <button class="button">"Add as a hypothesis"</button>
        </CommandForm>
    };
    Some(form.into_any())
}

fn highlight(text: &str, words: &[String]) -> AnyView {
    let slice = |range: Range<usize>| text.get(range).unwrap_or_default().to_owned();
    let mut parts = Vec::new();
    let mut position = 0;
    for found in find_matches(text, words) {
        parts.push(view! { {slice(position..found.start)} <mark>{slice(found.clone())}</mark> });
        position = found.end;
    }
    view! { {parts} {slice(position..text.len())} }.into_any()
}

/// The byte ranges of the lowercase `words` in `text`, ignoring case and without overlaps.
fn find_matches(text: &str, words: &[String]) -> Vec<Range<usize>> {
    let mut matches: Vec<Range<usize>> = Vec::new();
    for (start, _) in text.char_indices() {
        if matches.last().is_some_and(|last| start < last.end) {
            continue;
        }
        let mut candidates = words.iter().filter(|word| word.len() >= MIN_HIGHLIGHT_BYTES);
        matches.extend(candidates.find_map(|word| {
            let range = start..start + word.len();
            (text.get(range.clone())?.to_lowercase() == *word).then_some(range)
        }));
    }
    matches
}

#[cfg(test)]
mod tests {
    use super::find_matches;

    #[test]
    fn matches_keep_their_offsets_after_letters_that_grow_in_lowercase() {
        let words = ["lag".to_owned(), "öl".to_owned(), "a".to_owned()];
        assert_eq!(find_matches("İ LAG, Öl", &words), [3..6, 8..11]);
    }
}
