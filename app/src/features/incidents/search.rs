//! Searching all incidents. What is found shows how it stands now; a conclusion of another incident comes in as a hunch, never as a fact.

use crate::api::hypotheses::NoteHunch;
use crate::api::read;
use crate::features::incidents::list::PlainTop;
use crate::layout::frame::page_error;
use crate::live::Live;
use crate::ui::error::FormError;
use crate::ui::form::{CommandForm, CommandSeed};
use crate::ui::outcome::OutcomeBadge;
use crate::ui::submission::Sending;
use crate::ui::time::{Form, TimeOf, provide_clock};
use api::records::{Hit, Hits, Incidents};
use ledger::id::{AnyId, Slug};
use ledger::view::chip::ItemStatus;
use leptos::either::Either;
use leptos::prelude::*;
use leptos_meta::Title;
use leptos_router::hooks::use_query_map;

/// The page.
#[component]
pub fn SearchPage() -> impl IntoView {
    let query = use_query_map();
    let text = Memo::new(move |_| query.with(|query| query.get("q").unwrap_or_default()));
    let into = Memo::new(move |_| {
        query.with(|query| query.get("into").filter(|slug| !slug.is_empty()).map(Slug))
    });
    let list = Resource::new_serde_wb(|| (), |()| read::load_site_frame());
    let hits = Resource::new_serde_wb(move || text.get(), read::search);
    let live = use_context::<Live>();
    Effect::new(move |_| {
        if let Some(live) = live {
            live.leave();
        }
    });
    view! {
        <Title text="Search, Inquest"/>
        <Transition fallback=|| view! { <p class="page meta">"The search is on its way."</p> }>
            {move || Suspend::new(async move {
                let (list, hits) = (list.await, hits.await);
                match list {
                    Ok(list) => Either::Left(view! { <Found list hits text=text.get_untracked() into=into.get_untracked()/> }),
                    Err(error) => Either::Right(page_error(error)),
                }
            })}
        </Transition>
    }
}

#[component]
fn Found(
    list: Incidents,
    hits: Result<Hits, api::error::ApiError>,
    text: String,
    into: Option<Slug>,
) -> impl IntoView {
    provide_clock(list.now);
    provide_context(CommandSeed(list.command_seed.clone()));
    let list = StoredValue::new(list);
    let bring = into.clone().map(|slug| {
        provide_context(slug.clone());
        view! { <p class="meta">{format!("A claim can be brought into {slug} as a hunch: it has to earn its place there.")}</p> }
    });
    let hidden =
        into.as_ref().map(|slug| view! { <input type="hidden" name="into" value=slug.0.clone()/> });
    let found = match hits {
        Err(error) => view! { <FormError error/> }.into_any(),
        Ok(hits) => hits_view(hits, into, &text),
    };
    view! {
        <PlainTop list here="/search"/>
        <main id="main" class="page desk" tabindex="-1">
            <div class="pagehead">
                <h1>"Search"</h1>
            </div>
            <form method="get" action="/search" role="search" class="ask">
                <input
                    type="search"
                    name="q"
                    value=text
                    maxlength="200"
                    autocomplete="off"
                    aria-label="Search all incidents"
                    placeholder="Words, metric names, hosts, errors, or an id"
                />
                {hidden}
                <button type="submit">"Search"</button>
            </form>
            {bring}
            {found}
        </main>
    }
}

fn hits_view(found: Hits, into: Option<Slug>, searched: &str) -> AnyView {
    if found.too_short {
        return view! { <p>"Write at least one word of three letters."</p> }.into_any();
    }
    if found.hits.is_empty() {
        let words = if searched.is_empty() {
            "All words have to stand in one text; parts of words are found."
        } else {
            "No text holds all of these words."
        };
        return view! { <p class="meta">{words}</p> }.into_any();
    }
    let count = found.hits.len();
    let words = if found.more {
        format!("The first {count}; a further word narrows it.")
    } else {
        format!("{count} found.")
    };
    let searched: Vec<String> = searched.split_whitespace().map(str::to_lowercase).collect();
    let rows = found
        .hits
        .into_iter()
        .map(|hit| view! { <HitRow hit searched=searched.clone() into=into.clone()/> })
        .collect_view();
    view! {
        <p class="meta" role="status">{words}</p>
        <ol class="hits">{rows}</ol>
    }
    .into_any()
}

/// Shorter words stand in many others and are not marked, in bytes.
const MARKED: usize = 3;

/// A text in which the searched words, in lower case, are marked.
fn with_marks(text: &str, searched: &[String]) -> AnyView {
    let lower = text.to_lowercase();
    let next = |from: usize| {
        let telling = searched.iter().filter(|word| word.len() >= MARKED);
        let found = telling.filter_map(|word| {
            lower.get(from..)?.find(word).map(|at| (from + at, from + at + word.len()))
        });
        // Where letters change their length with their case, places differ.
        found.min().filter(|_| lower.len() == text.len())
    };
    let part = |from: usize, to: usize| text.get(from..to).unwrap_or_default().to_owned();
    let mut parts = Vec::new();
    let mut done = 0;
    while let Some((start, end)) = next(done) {
        parts.push(view! { {part(done, start)} <mark>{part(start, end)}</mark> });
        done = end;
    }
    view! { {parts} {part(done, text.len())} }.into_any()
}

#[component]
fn HitRow(hit: Hit, searched: Vec<String>, into: Option<Slug>) -> impl IntoView {
    let address =
        hit.thing.map_or_else(|| format!("/i/{}", hit.slug), |id| format!("/i/{}/{id}", hit.slug));
    let name = hit.thing.map_or_else(|| hit.slug.0.clone(), |id| id.to_string());
    let kind = hit.chip.as_ref().map(|chip| chip.kind.clone());
    let fallen = hit.chip.as_ref().is_some_and(|chip| chip.standing == ItemStatus::Fallen);
    let marked = hit.chip.as_ref().is_some_and(|chip| chip.standing == ItemStatus::CitesFallen);
    let says = hit.chip.as_ref().map_or(&hit.excerpt, |chip| &chip.text);
    let holds = |text: &str, word: &String| text.to_lowercase().contains(word);
    let says_it = searched.iter().all(|word| holds(says, word))
        || !searched.iter().any(|word| holds(&hit.excerpt, word));
    let says = with_marks(says, &searched);
    let says = if fallen { Either::Left(view! { <s>{says}</s> }) } else { Either::Right(says) };
    // What was found may stand further down in a text, or beside it: the source of a query, its window.
    let found = (!says_it && hit.chip.is_some())
        .then(|| view! { <p class="meta">"Found in: " {with_marks(&hit.excerpt, &searched)}</p> });
    let shown = hit
        .chip
        .as_ref()
        .and_then(|chip| chip.shown.clone())
        .map(|shown| view! { <p><OutcomeBadge shown/></p> });
    let state = if hit.closed { "closed" } else { "open" };
    let at = hit.chip.as_ref().map_or(hit.opened, |chip| chip.at);
    let is_claim =
        matches!(hit.thing, Some(AnyId::FindingId(_) | AnyId::HypothesisId(_))) && !fallen;
    let bring = into.filter(|slug| is_claim && *slug != hit.slug).map(|_| {
        let text = hit.chip.as_ref().map(|chip| chip.text.clone()).unwrap_or_default();
        // An id of another incident is no id here: it stands as code, with its incident.
        let hunch = format!("As in `{}/{name}`: `{}`", hit.slug, text.replace('`', "'"));
        view! { <BringForm name=format!("{}-{name}", hit.slug) hunch/> }
    });
    view! {
        <li>
            <p>
                <a href=address><b>{name}</b></a> " " <span class="meta">{kind}</span> " "
                {fallen.then(|| view! { <span class="st st-stop">"fell"</span> " " })}
                {marked.then(|| view! { <span class="st st-warn">"rests on what fell"</span> " " })}
                {says}
            </p>
            {shown}
            {found}
            <p class="meta"><TimeOf at form=Form::Full/> ", " {hit.title} ", " {state}</p>
            {bring}
        </li>
    }
}

#[component]
fn BringForm(name: String, hunch: String) -> impl IntoView {
    let note = Sending::to::<NoteHunch>();
    view! {
        <CommandForm action=note name=format!("bring-{name}")>
            <input type="hidden" name="text" value=hunch/>
            <button type="submit" class="bare">"Bring it in as a hunch"</button>
        </CommandForm>
    }
}
