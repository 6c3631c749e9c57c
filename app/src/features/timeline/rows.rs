//! The entries below the drawing of the timeline.

use crate::api::document::Pin;
use crate::format::count;
use crate::ui::chip::{Chip, chip_list};
use crate::ui::form::CommandForm;
use crate::ui::prose::InlineProse;
use crate::ui::submission::Sending;
use crate::ui::time::by_own_clock;
use evidence::time::Zone;
use ledger::event::Precision;
use ledger::id::{AnyId, Slug};
use ledger::timeline::Revision;
use ledger::view::chip::Chips;
use ledger::view::timeline::{TimelinePage, TimelineParams, TimelineRow};
use leptos::prelude::*;

/// The shortest window that is zoomed to, in seconds.
pub const CLOSEST_SECS: u32 = 60;

/// The entries of the window as a table, and where to get all of them.
pub fn rows(
    page: &TimelinePage,
    (slug, ask): (&Slug, TimelineParams),
    chips: Signal<Chips>,
    writes: bool,
) -> AnyView {
    if page.rows.is_empty() {
        return page
            .window
            .map(|_| view! { <p class="meta">"No entries in this window."</p> })
            .into_any();
    }
    let rows =
        page.rows.iter().cloned().map(|row| view! { <Row row chips writes/> }).collect_view();
    let is_closest = page.window.is_some_and(|window| window.secs() <= i64::from(CLOSEST_SECS));
    let more = (page.more > 0).then(|| {
        match (is_closest, count(page.more, "earlier entry", "earlier entries")) {
            (true, more) => format!("{more} of this minute: see the CSV. "),
            (false, more) => format!("Zoom in to see {more}. "),
        }
    });
    let files = [("CSV", "timeline.csv"), ("SVG", "timeline.svg")]
        .map(|(words, file)| view! { <a href=ask.address_of(slug, file) download="" rel="external">{words}</a> " " });
    view! {
        <div class="scroll" tabindex="0" role="group" aria-label="Entries, scroll sideways on a small screen">
            <table class="moments">
                <caption class="vh">"Entries of the window, newest first"</caption>
                <thead>
                    <tr>
                        <th scope="col">"Occurred, UTC"</th>
                        <th scope="col">"What"</th>
                        <th scope="col">"Evidence"</th>
                        <th scope="col">"Recorded"</th>
                        <th scope="col">"Post-mortem"</th>
                    </tr>
                </thead>
                <tbody>{rows}</tbody>
            </table>
        </div>
        <p class="meta">{more} "Download the whole window: " {files}</p>
    }
    .into_any()
}

#[component]
fn Row(row: TimelineRow, chips: Signal<Chips>, writes: bool) -> impl IntoView {
    let evidence = chip_list(row.evidence.iter().copied(), chips);
    let uncited = row.evidence.is_empty().then(|| view! { <span class="quiet">"uncited"</span> });
    let text = if row.fallen {
        view! { <s><InlineProse text=row.text chips/></s> <span class="vh">" retracted"</span> }
            .into_any()
    } else {
        view! { <InlineProse text=row.text chips/> }.into_any()
    };
    let since = (row.said == Revision::Before)
        .then(|| view! { <span class="quiet">" corrected since"</span> });
    let recorded = format!(
        "{}{}",
        row.recorded.short(),
        if row.said == Revision::Anew { ", corrected" } else { "" }
    );
    let who = (!row.told.who.is_empty()).then(|| format!(", {}:", row.told.who));
    let is_moment = matches!(row.id, AnyId::MomentId(_));
    // No sharper than it is known.
    let is_sharp = matches!(row.occurred.precision, Precision::Second | Precision::Minute);
    let own = is_sharp.then(|| by_own_clock(row.occurred.at, Zone::short)).flatten();
    let pin = (writes && is_moment).then(|| pin_button(row.id.to_string(), row.pinned));
    let pinned = (!writes && row.pinned).then_some("pinned");
    view! {
        <tr>
            <th scope="row">
                <time datetime=row.occurred.at.rfc3339()>{row.occurred.short()}</time>
                {own.map(|own| view! { " " <span class="own quiet">{own}</span> })}
            </th>
            <td><Chip id=row.id chips/> " " <span class="quiet">{row.kind.label()} {who}</span> " " {text} {since}</td>
            <td>{evidence} {uncited}</td>
            <td class="quiet">{recorded}</td>
            <td>{pin} {pinned}</td>
        </tr>
    }
}

/// What the buttons of all rows send. Not a form for each of them: a browser looks through every form before it shows the page.
#[component]
pub fn PinForms() -> impl IntoView {
    [(PIN, true), (UNPIN, false)].map(|(id, pinned)| {
        let pin = Sending::to::<Pin>();
        view! {
            <CommandForm action=pin name=id id=id answers_here=true>
                <input type="hidden" name="pinned" value=pinned.to_string()/>
            </CommandForm>
        }
    })
}

const PIN: &str = "pin";
const UNPIN: &str = "unpin";

/// Pins an entry to the post-mortem, or unpins it.
fn pin_button(id: String, pinned: bool) -> impl IntoView {
    let (form, words) = if pinned { (UNPIN, "pinned") } else { (PIN, "pin") };
    let label = if pinned {
        format!("{id} is pinned to the post-mortem: unpin it")
    } else {
        format!("Pin {id} to the post-mortem")
    };
    view! {
        <button type="submit" class="bare" form=form name="id" value=id aria-pressed=pinned.to_string() aria-label=label>{words}</button>
    }
}
