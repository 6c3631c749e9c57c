//! Small things attached to others: comments, pins, how many sources support a claim, whether a fix addresses a finding.

use crate::api::document::{CheckMend, Comment, MendFinding, Pin};
use crate::features::items::details::stream_link;
use crate::ui::form::CommandForm;
use crate::ui::prose::Prose;
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use crate::ui::time::{Form, TimeOf};
use ledger::id::{AnyId, FindingId};
use ledger::view::chip::Chips;
use ledger::view::finding::FixView;
use ledger::view::note::CommentView;
use ledger::view::parts::{CorroborationView, StreamLink};
use leptos::prelude::*;

/// How many independent sources support a claim, and which streams contradict it.
pub fn streams_view(found: CorroborationView) -> impl IntoView {
    let links = |links: &[StreamLink]| {
        links
            .iter()
            .enumerate()
            .map(|(place, link)| view! { {(place > 0).then_some(", ")} {stream_link(link)} })
            .collect_view()
    };
    let words = match found.sources {
        0 => "No valid evidence supports it".to_owned(),
        1 => "Rests on one source: ".to_owned(),
        sources => format!("{sources} independent sources support it: "),
    };
    let class = if found.sources > 1 { "st st-good" } else { "st st-unk" };
    let against = (!found.against.is_empty()).then(|| {
        view! { " " <span class="st st-warn">"contradicted"</span> " by " {links(&found.against)} "." }
    });
    view! { <p class="meta"><span class=class>{words}</span> {links(&found.carry)} {against}</p> }
}

/// What was done to fix a finding, and whether that addresses it.
pub fn mended_view(finding: FindingId, mended: Option<FixView>, chips: Signal<Chips>) -> AnyView {
    let desk = use_context::<Desk>();
    let writes = desk.is_some_and(|desk| !desk.reads_only.get_untracked());
    let Some(mended) = mended else {
        return writes.then(|| view! { <MendForm finding/> }).into_any();
    };
    let unchecked = mended.checked.is_none();
    let checked = match mended.checked {
        None => view! { <span class="st st-warn">"not checked"</span> }.into_any(),
        Some((at, true, why)) => {
            view! { <span class="st st-good">"the fix addresses it"</span> " " <TimeOf at form=Form::Short/> <Prose text=why chips/> }.into_any()
        }
        Some((at, false, why)) => {
            view! { <span class="st st-stop">"the fix does not address it"</span> " " <TimeOf at form=Form::Short/> <Prose text=why chips/> }
                .into_any()
        }
    };
    view! {
        <div class="hold flat">
            <p class="meta">"Fix recorded " <TimeOf at=mended.at form=Form::Short/></p>
            <Prose text=mended.by chips/>
            {checked}
            {(unchecked && writes).then(|| view! { <CheckForm finding/> })}
        </div>
    }
    .into_any()
}

#[component]
fn MendForm(finding: FindingId) -> impl IntoView {
    let mend = Sending::to::<MendFinding>();
    view! {
        <details class="edit">
            <summary>{format!("Record a fix for {finding}")}</summary>
            <CommandForm action=mend name=format!("mend-{finding}")>
                <input type="hidden" name="finding" value=finding.to_string()/>
                <label>"The fix: a commit, a setting, a release" <input type="text" name="by" required autocomplete="off"/></label>
                <button type="submit">"Record the fix"</button>
            </CommandForm>
        </details>
    }
}

#[component]
fn CheckForm(finding: FindingId) -> impl IntoView {
    let check = Sending::to::<CheckMend>();
    view! {
        <CommandForm action=check name=format!("check-{finding}") class="inline">
            <input type="hidden" name="finding" value=finding.to_string()/>
            <label>
                "Does the fix address the finding?" <select name="holds">
                    <option value="true">"yes"</option>
                    <option value="false">"no"</option>
                </select>
            </label>
            <label>"What you saw" <input type="text" name="why" autocomplete="off"/></label>
            <button type="submit">"Record the check"</button>
        </CommandForm>
    }
}

/// The comments on something, with a field for one more.
#[component]
pub fn Comments(
    /// On what.
    on: AnyId,
    /// The remarks, oldest first.
    comments: Vec<CommentView>,
    /// What ids open into.
    chips: Signal<Chips>,
    /// Whether the one who looks writes here.
    writes: bool,
) -> impl IntoView {
    let send = Sending::to::<Comment>();
    let rows = comments
        .into_iter()
        .map(|comment| {
            view! {
                <li>
                    <p class="meta">{comment.by.by.name} " " <TimeOf at=comment.by.at form=Form::Full/></p>
                    <Prose text=comment.text chips/>
                </li>
            }
        })
        .collect_view();
    view! {
        <h3>"Comments"</h3>
        <ul>{rows}</ul>
        {writes
            .then(|| {
                view! {
                    <CommandForm action=send name=format!("comment-{on}")>
                        <input type="hidden" name="on" value=on.to_string()/>
                        <label>"Add a comment" <textarea name="text" rows="2" required></textarea></label>
                        <button type="submit">"Comment"</button>
                    </CommandForm>
                }
            })}
    }
}

/// Takes something into the timeline of the post-mortem, or leaves it out again.
#[component]
pub fn PinForm(
    /// What.
    id: AnyId,
    /// It is in.
    pinned: bool,
) -> impl IntoView {
    let pin = Sending::to::<Pin>();
    let words = if pinned { "Unpin from the post-mortem" } else { "Pin to the post-mortem" };
    view! {
        <CommandForm action=pin name=format!("pin-{id}-{pinned}") answers_here=true>
            <input type="hidden" name="id" value=id.to_string()/>
            <input type="hidden" name="pinned" value=(!pinned).to_string()/>
            <button type="submit" class="bare">{words}</button>
        </CommandForm>
    }
}
