//! The `at` query parameter, which shows an incident as of an earlier time.

use super::reactive::effect;
use crate::live::{Live, Move};
use evidence::time::{Micros, parse_timestamp};
use ledger::id::Slug;
use leptos::ev::{focusin, mouseover};
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::{Element, Event};
use leptos_router::NavigateOptions;
use leptos_router::hooks::{use_location, use_navigate, use_query_map};
use leptos_router::params::ParamsMap;
use std::time::Duration;

/// Browsers limit how often the URL may change.
const URL_UPDATE_DELAY: Duration = Duration::from_millis(250);

/// The time in the URL, or its text if it is invalid.
pub fn parse_time_param(query: &ParamsMap) -> Option<Result<Micros, String>> {
    let text = query.get("at").filter(|text| !text.trim().is_empty())?;
    Some(parse_absolute_time(&text).ok_or(text))
}

/// The time to load a page for. Not tracked, because the browser computes other times itself.
pub fn fetched_time(query: Memo<ParamsMap>) -> Option<Micros> {
    query.with_untracked(parse_time_param)?.ok()
}

/// Refuses relative times, which would make a shared link change its meaning.
fn parse_absolute_time(text: &str) -> Option<Micros> {
    let is_relative = text.trim_start().starts_with(['n', '-']);
    if is_relative { None } else { parse_timestamp(text, Micros(0)).ok() }
}

/// Sets or removes the time in a URL. Returns `None` for a URL outside the incident.
pub fn with_time(url: &str, slug: &Slug, at: Option<Micros>) -> Option<String> {
    let rest = url.strip_prefix("/i/")?.strip_prefix(slug.0.as_str())?;
    if !(rest.is_empty() || rest.starts_with(['/', '?', '#'])) {
        return None;
    }
    let (url, hash) = url.split_once('#').map_or((url, None), |(url, hash)| (url, Some(hash)));
    let (path, query) = url.split_once('?').unwrap_or((url, ""));
    let mut pairs: Vec<String> = query
        .split('&')
        .filter(|pair| !pair.is_empty() && !pair.starts_with("at="))
        .map(str::to_owned)
        .collect();
    pairs.extend(at.map(|at| format!("at={}", at.rfc3339())));
    let query = if pairs.is_empty() { String::new() } else { format!("?{}", pairs.join("&")) };
    let hash = hash.map_or_else(String::new, |hash| format!("#{hash}"));
    Some(format!("{path}{query}{hash}"))
}

/// Keeps the URL, the links and the displayed time in step.
pub fn sync_time_with_url(live: Live, slug: Slug, opened: Micros) {
    let query = use_query_map();
    let location = use_location();
    let navigate = use_navigate();
    let past = live.past;
    // Distinguishes this function's own URL updates from the user's navigation.
    let written = StoredValue::new(None::<Option<Micros>>);
    effect(move |_| {
        let requested = query.with(parse_time_param).and_then(Result::ok).map(|at| at.max(opened));
        if written.get_value() != Some(requested) && requested != past.at.get_untracked() {
            live.travel(requested.map_or(Move::Now, Move::To));
        }
        written.set_value(None);
    });
    let write = {
        let slug = slug.clone();
        move || {
            let Some(at) = past.at.try_get_untracked() else { return };
            let url = format!(
                "{}?{}{}",
                location.pathname.get_untracked(),
                location.search.get_untracked(),
                location.hash.get_untracked()
            );
            let in_url = query
                .with_untracked(parse_time_param)
                .and_then(Result::ok)
                .map(|in_url| in_url.max(opened));
            if let Some(new) = with_time(&url, &slug, at).filter(|_| in_url != at) {
                written.set_value(Some(at));
                navigate(
                    &new,
                    NavigateOptions { replace: true, scroll: false, ..NavigateOptions::default() },
                );
            }
        }
    };
    let timer = StoredValue::new(None::<TimeoutHandle>);
    let stop = move || {
        if let Some(handle) = timer.try_update_value(Option::take).flatten() {
            handle.clear();
        }
    };
    let own = slug.clone();
    effect(move |before: Option<()>| {
        let at = past.at.get();
        if before.is_some() {
            for hovered in ["a:hover", "a:focus"] {
                if let Ok(Some(link)) = document().query_selector(hovered) {
                    add_time_to_link(&link, &own, at);
                }
            }
            stop();
            timer.set_value(set_timeout_with_handle(write.clone(), URL_UPDATE_DELAY).ok());
        }
    });
    effect(move |_| {
        let slug = slug.clone();
        let update_link = move |event: &Event| {
            let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
            if let Some(link) = target.and_then(|target| target.closest("a[href]").ok().flatten()) {
                add_time_to_link(&link, &slug, past.at.get_untracked());
            }
        };
        let other = update_link.clone();
        let pointed = window_event_listener(mouseover, move |event| update_link(&event));
        let focused = window_event_listener(focusin, move |event| other(&event));
        on_cleanup(move || {
            pointed.remove();
            focused.remove();
        });
    });
    on_cleanup(stop);
}

/// Adds the time to a link, unless it is inside `data-now`.
fn add_time_to_link(link: &Element, slug: &Slug, at: Option<Micros>) {
    let is_now = link.closest("[data-now]").ok().flatten().is_some();
    let Some(url) = link.get_attribute("href") else { return };
    if let Some(new) = with_time(&url, slug, at.filter(|_| !is_now)).filter(|new| *new != url) {
        let _ = link.set_attribute("href", &new);
    }
}

/// Replaces an item that did not exist yet at the displayed time. CSS hides what follows.
#[component]
pub fn NotYet(
    /// The subject of the sentence.
    what: String,
    #[prop(into)] absent: Signal<bool>,
) -> impl IntoView {
    move || {
        absent.get().then(|| view! { <p class="not-yet notice info">{format!("{what} did not exist yet at this time.")}</p> })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const AT: Micros = Micros(1_789_045_200_000_000);

    #[test]
    fn a_link_within_the_incident_carries_the_time() {
        let slug = Slug("convoy".into());
        let at = |url| with_time(url, &slug, Some(AT));
        assert_eq!(at("/i/convoy"), Some("/i/convoy?at=2026-09-10T13:00:00Z".into()));
        assert_eq!(
            at("/i/convoy/E-1#line-4"),
            Some("/i/convoy/E-1?at=2026-09-10T13:00:00Z#line-4".into())
        );
        assert_eq!(
            at("/i/convoy/s/metrics?q=Q-1&at=x"),
            Some("/i/convoy/s/metrics?q=Q-1&at=2026-09-10T13:00:00Z".into())
        );
    }

    #[test]
    fn other_links_are_left_alone() {
        let slug = Slug("convoy".into());
        assert_eq!(
            ["/", "/i/convoy-2/E-1", "#note", "https://example.org/i/convoy"].map(|one| with_time(
                one,
                &slug,
                Some(AT)
            )),
            [const { None }; 4]
        );
    }

    #[test]
    fn removing_the_time_keeps_the_rest_of_the_url() {
        let slug = Slug("convoy".into());
        assert_eq!(
            with_time("/i/convoy?at=x&edit=N-1#N-1", &slug, None),
            Some("/i/convoy?edit=N-1#N-1".into())
        );
    }

    #[test]
    fn relative_times_are_refused() {
        assert_eq!(
            [
                parse_absolute_time("now-3h"),
                parse_absolute_time("-3h"),
                parse_absolute_time("2026-09-10 13:00")
            ],
            [None, None, Some(AT)]
        );
    }
}
