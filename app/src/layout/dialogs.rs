//! The dialogs opened from the header and the sidebar.

use super::changes::ChangeList;
use super::clock::ZoneForm;
use super::history::ExactTime;
use super::inbox::inbox_dialog;
use super::palette::Palette;
use super::shortcuts::ShortcutList;
use super::watch::WatchForm;
use super::{impact, resolution};
use crate::api::incident::EditIncident;
use crate::api::write::{ChangeSeverity, ChangeState, CloseIncident, ReopenIncident, SetUpdateDue};
use crate::live::Live;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{TextAreaField, TextField, hidden};
use crate::ui::list::CollectView;
use crate::ui::prose::Prose;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use evidence::time::Micros;
use ledger::model::command::CommandResult;
use ledger::model::state::State;
use ledger::rules::impact::END_LABEL;
use ledger::rules::{Impact, ImpactTime, milestone_times};
use leptos::prelude::*;
use views::chip::Chips;
use views::header::Header;

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    let page = request.page;
    let live = use_context::<Live>().unwrap_or_default();
    Some(match request.name {
        "palette" => Dialog::new("Search", view! { <Palette page/> }),
        "inbox" => inbox_dialog(request),
        "shortcuts" => Dialog::new("Keyboard shortcuts", view! { <ShortcutList/> }),
        "history" => Dialog::new("View an earlier time", view! { <ExactTime live/> }),
        "changes" => Dialog::new("Activity log", view! { <ChangeList live me=page.me()/> }).wide(),
        "time-zone" => {
            let zone = StoredValue::new(page.frame.with_value(|frame| frame.zone.clone()));
            Dialog::new("Time zone", view! { <ZoneForm zone/> })
        }
        "watch" => {
            let evidence = request.parse("item")?;
            Dialog::new("Watch query", view! { <WatchForm evidence/> })
        }
        "incident-details" => details(page.header.get_untracked(), request.state),
        "edit-incident" => edit(page.header.get_untracked(), request.state),
        "change-status" => {
            let state = request.param("state")?;
            let is_doubtful = state == "mitigated" && request.state.may_alerts_fire();
            let open = request.state.list_lanes().describe_open().filter(|_| is_doubtful);
            let firing = open.map(|open| format!("The impact may not be over: {open}."));
            let warning = firing.map(|text| notice(Tone::Warning, text));
            let fields = (warning, hidden("state", state), reason(false, ""));
            form(
                &format!("Mark as {state}"),
                "Change status",
                Submission::to::<ChangeState>(),
                fields.into_any(),
            )
        }
        "change-severity" => {
            let level: u8 = request.parse("severity")?;
            let fields = (hidden("severity", level), reason(false, ""));
            form(
                &format!("Change to SEV {level}"),
                "Change severity",
                Submission::to::<ChangeSeverity>(),
                fields.into_any(),
            )
        }
        "impact" => impact::edit(request.state),
        "resolve" => resolution::resolve(request),
        "name-fixes" => resolution::name_fixes(request.state),
        "update-due" => schedule_update(page.header.read_untracked().update_due),
        "close-incident" => {
            let fields = reason(true, "Closing ends the investigation. You can reopen it.");
            form("Close incident", "Close incident", Submission::to::<CloseIncident>(), fields)
        }
        "reopen-incident" => {
            form("Reopen incident", "Reopen", Submission::to::<ReopenIncident>(), reason(true, ""))
        }
        _ => return None,
    })
}

pub(super) fn form(
    title: &str,
    submit: &'static str,
    action: Submission<CommandResult>,
    fields: AnyView,
) -> Dialog {
    let name = action.url.trim_start_matches("/rpc/");
    Dialog::new(title, view! { <DialogForm action name submit>{fields}</DialogForm> })
}

fn reason(required: bool, hint: &'static str) -> AnyView {
    let label = if required { "Reason" } else { "Reason (optional)" };
    view! { <TextField name="why" label hint required/> }.into_any()
}

fn schedule_update(due: Option<Micros>) -> Dialog {
    let value = due.map_or_else(|| "now+30m".to_owned(), Micros::rfc3339);
    let fields =
        view! { <TextField name="at" label="Due (UTC)" value hint="Leave empty for none."/> };
    form("Schedule next update", "Save", Submission::to::<SetUpdateDue>(), fields.into_any())
}

fn edit(header: Header, state: &State) -> Dialog {
    let (call_link, [marked, ..]) =
        (state.call_link().unwrap_or_default().to_owned(), milestone_times(state));
    let hint = marked
        .moment
        .map(|_| "The onset on the timeline takes precedence.".to_owned())
        .unwrap_or_default();
    let onset = header.onset.map(Micros::rfc3339).unwrap_or_default();
    let fields = view! {
        <TextField name="title" label="Title" value=header.title required=true/>
        <TextAreaField name="description" label="Description" value=header.description/>
        <TextField name="onset" label="Impact began (UTC)" value=onset hint/>
        <TextField name="call_link" label="Call link" kind="url" value=call_link/>
    };
    form("Edit incident", "Save", Submission::to::<EditIncident>(), fields.into_any())
}

fn details(header: Header, state: &State) -> Dialog {
    let fact = |name: &str, at: Micros, note: &str| {
        (name.to_owned(), format!("{} UTC {note}", at.short()))
    };
    let Impact { start, end, .. } = Impact::of(state);
    let describe = |name: &str, time: Option<ImpactTime>| {
        time.map(|time| (name.to_owned(), format!("{} UTC", time.occurred.short())))
    };
    let impact =
        [describe(start.map_or("", ImpactTime::name_start), start), describe(END_LABEL, end)];
    let mut facts: Vec<_> = impact.into_iter().flatten().collect();
    facts.push(fact("Opened", header.opened.at, ""));
    facts.push(fact("Status changed", header.state_since, ""));
    facts.extend(header.closed.iter().map(|(by, why)| fact("Closed", by.at, why)));
    facts.extend(header.redactions.iter().map(|(by, why)| fact("Redaction", by.at, why)));
    facts.extend(header.labels);
    let rows = facts.into_iter().map(|(name, value)| view! { <dt>{name}</dt> <dd>{value}</dd> });
    let content = view! {
        <div class="card-body stack">
            <Prose text=header.description.as_str().into() chips=Signal::stored(Chips::new())/>
            <dl class="properties">{rows.collect_view()}</dl>
        </div>
    };
    Dialog::new(header.title, content)
}
