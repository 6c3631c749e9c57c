//! Dialogs that add or manage a stream.

use super::restriction::change_mode;
use super::source::SourceDetails;
use super::upload_token::UploadTokenForm;
use crate::api::write::{OpenStream, OwnStream};
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{SelectField, TextField, hidden};
use crate::ui::owner_form::render_owner_form;
use crate::ui::page::PageContext;
use crate::ui::submission::Submission;
use ledger::access::agents::find_stream_to_give_up;
use ledger::id::{ActorId, StreamKey};
use ledger::model::event::Role;
use ledger::model::state::Stream;
use leptos::prelude::*;

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    let stream = || request.state.stream(&StreamKey(request.param("stream")?.to_owned()));
    match request.name {
        "add-stream" => Some(add_stream(request.page)),
        "assign-stream" => Some(assign(request, stream()?)),
        "attach-to-stream" => Some(super::attach::build_dialog(request.page, stream()?)),
        "source" => show_source(request.page, stream()?.source.clone()?),
        "source-mode" => Some(change_mode(request.state, stream()?.source.clone()?)),
        "upload-token" => {
            let stream = stream()?.key.clone();
            Some(Dialog::new("Upload token", view! { <UploadTokenForm stream/> }).wide())
        }
        _ => None,
    }
}

fn add_stream(page: PageContext) -> Dialog {
    let sources =
        page.sources.get_untracked().into_iter().map(|source| (source.name.clone(), source.name));
    let none = (String::new(), "None (files, links and statements)".to_owned());
    let options: Vec<_> = std::iter::once(none).chain(sources).collect();
    let form = view! {
        <DialogForm action={Submission::to::<OpenStream>()} name="add-stream" submit="Add stream">
            <TextField name="name" label="Name" placeholder="Application logs" required=true/>
            <SelectField name="source" label="Data source" options/>
        </DialogForm>
    };
    Dialog::new("Add stream", form)
}

fn assign(request: &DialogRequest<'_>, stream: &Stream) -> Dialog {
    let page = request.page;
    let header = page.header.get_untracked();
    let coordinator_can_own = header.solo || stream.source.is_none();
    let candidates: Vec<(ActorId, String)> = (header.members.into_iter())
        .filter(|(_, role)| !matches!(role, Role::Reader | Role::Responder))
        .filter(|(person, _)| coordinator_can_own || person.id != header.coordinator.id)
        .filter(|(person, _)| stream.owner.as_ref() != Some(&person.id))
        .map(|(person, _)| match find_stream_to_give_up(request.state, &person.id) {
            Some(left) => (person.id, format!("{}, who gives up {}", person.name, left.name)),
            None => (person.id, person.name),
        })
        .collect();
    let key = stream.key.clone();
    let form = render_owner_form(page, move |eligibility| {
        let options: Vec<_> = (candidates.iter())
            .filter(|(member, _)| eligibility.permits(&key, member))
            .map(|(member, label)| (member.0.clone(), label.clone()))
            .chain([(String::new(), "Unassigned".to_owned())])
            .collect();
        let field = hidden("stream", &key);
        view! {
            <DialogForm action={Submission::to::<OwnStream>()} name="assign-stream" submit="Assign">
                {field}
                <SelectField name="owner" label="New owner" options/>
                <p class="meta"><a href=page.path("people")>"Add people to the incident"</a></p>
            </DialogForm>
        }
        .into_any()
    });
    Dialog::new(format!("Assign {}", stream.name), form)
}

fn show_source(page: PageContext, name: String) -> Option<Dialog> {
    let find = move || page.sources.get().into_iter().find(|source| source.name == name);
    let initial = untrack(&find)?;
    let title = initial.name.clone();
    let source = Signal::derive(move || find().unwrap_or_else(|| initial.clone()));
    Some(Dialog::new(title, view! { <div class="card-body"><SourceDetails source/></div> }))
}
