//! The time of a page in its address: `?at=2026-09-10T13:00:00Z`. Links within the incident carry it on.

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

/// How long the screen stays at a time before the address says so: browsers allow only so many changes of it a second.
const SETTLED: Duration = Duration::from_millis(250);

/// The time an address asks for; the text if it can't be read.
pub fn asked_time(query: &ParamsMap) -> Option<Result<Micros, String>> {
    let text = query.get("at").filter(|text| !text.trim().is_empty())?;
    Some(read_time(&text).ok_or(text))
}

/// The time that the data of a page is fetched for. It is read once: moving on in time fetches nothing.
pub fn fetched_time(query: Memo<ParamsMap>) -> Option<Micros> {
    query.with_untracked(asked_time)?.ok()
}

/// An absolute time. One that is relative to now would be another with each look.
fn read_time(text: &str) -> Option<Micros> {
    let is_relative = text.trim_start().starts_with(['n', '-']);
    if is_relative { None } else { parse_timestamp(text, Micros(0)).ok() }
}

/// An address within an incident, at a time or without one; none for any other address.
pub fn with_time(address: &str, slug: &Slug, at: Option<Micros>) -> Option<String> {
    let rest = address.strip_prefix("/i/")?.strip_prefix(slug.0.as_str())?;
    if !(rest.is_empty() || rest.starts_with(['/', '?', '#'])) {
        return None;
    }
    let (address, hash) =
        address.split_once('#').map_or((address, None), |(address, hash)| (address, Some(hash)));
    let (path, query) = address.split_once('?').unwrap_or((address, ""));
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

/// Keeps the address, the links and the screen at the same time.
pub fn follow_address(live: Live, slug: Slug, opened: Micros) {
    let query = use_query_map();
    let location = use_location();
    let navigate = use_navigate();
    let past = live.past;
    // What was written into the address here is no wish of the reader.
    let written = StoredValue::new(None::<Option<Micros>>);
    Effect::new(move |_| {
        let asked = query.with(asked_time).and_then(Result::ok).map(|at| at.max(opened));
        if written.get_value() != Some(asked) && asked != past.at.get_untracked() {
            live.travel(asked.map_or(Move::Now, Move::To));
        }
        written.set_value(None);
    });
    let write = {
        let slug = slug.clone();
        move || {
            let Some(at) = past.at.try_get_untracked() else { return };
            let address = format!(
                "{}?{}{}",
                location.pathname.get_untracked(),
                location.search.get_untracked(),
                location.hash.get_untracked()
            );
            let told =
                query.with_untracked(asked_time).and_then(Result::ok).map(|told| told.max(opened));
            if let Some(new) = with_time(&address, &slug, at).filter(|_| told != at) {
                written.set_value(Some(at));
                navigate(
                    &new,
                    NavigateOptions { replace: true, scroll: false, ..NavigateOptions::default() },
                );
            }
        }
    };
    let waiting = StoredValue::new(None::<TimeoutHandle>);
    let stop = move || {
        if let Some(handle) = waiting.try_update_value(Option::take).flatten() {
            handle.clear();
        }
    };
    let own = slug.clone();
    Effect::new(move |before: Option<()>| {
        let at = past.at.get();
        if before.is_some() {
            for hovered in ["a:hover", "a:focus"] {
                if let Ok(Some(link)) = document().query_selector(hovered) {
                    carry(&link, &own, at);
                }
            }
            stop();
            waiting.set_value(set_timeout_with_handle(write.clone(), SETTLED).ok());
        }
    });
    Effect::new(move |_| {
        let slug = slug.clone();
        let look = move |event: &Event| {
            let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
            if let Some(link) = target.and_then(|target| target.closest("a[href]").ok().flatten()) {
                carry(&link, &slug, past.at.get_untracked());
            }
        };
        let other = look.clone();
        let pointed = window_event_listener(mouseover, move |event| look(&event));
        let focused = window_event_listener(focusin, move |event| other(&event));
        on_cleanup(move || {
            pointed.remove();
            focused.remove();
        });
    });
    on_cleanup(stop);
}

/// Lets a link that is about to be followed keep the time. What happened since then is linked as it is now.
fn carry(link: &Element, slug: &Slug, at: Option<Micros>) {
    let is_now = link.closest("[data-now]").ok().flatten().is_some();
    let Some(address) = link.get_attribute("href") else { return };
    if let Some(new) =
        with_time(&address, slug, at.filter(|_| !is_now)).filter(|new| *new != address)
    {
        // The name is valid: it can't fail.
        let _ = link.set_attribute("href", &new);
    }
}

/// Stands in the place of what was not on record yet. The style hides what follows it.
#[component]
pub fn NotYet(
    /// What, at the beginning of a sentence.
    what: String,
    /// Whether it is so.
    #[prop(into)]
    absent: Signal<bool>,
) -> impl IntoView {
    move || {
        absent.get().then(|| view! { <p class="notyet">{format!("{what} was not on record yet at this time.")}</p> })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const AT: Micros = Micros(1_789_045_200_000_000);

    #[test]
    fn a_link_within_the_incident_carries_the_time() {
        let slug = Slug("convoy".into());
        let at = |address| with_time(address, &slug, Some(AT));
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
    fn a_link_that_leads_elsewhere_does_not() {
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
    fn back_to_now_the_time_goes_and_the_rest_stays() {
        let slug = Slug("convoy".into());
        assert_eq!(
            with_time("/i/convoy?at=x&edit=N-1#N-1", &slug, None),
            Some("/i/convoy?edit=N-1#N-1".into())
        );
    }

    #[test]
    fn a_time_relative_to_now_is_not_read_from_an_address() {
        assert_eq!(
            [read_time("now-3h"), read_time("-3h"), read_time("2026-09-10 13:00")],
            [None, None, Some(AT)]
        );
    }
}
