//! Reads the result of a comparison of fields.

use super::Reader;
use crate::differences::{compare_groups, compare_slowest, compare_windows};
use crate::stored::{Loaded, compute, load_groups, load_sample};
use service_types::explore::{FieldsView, Selection, Status};

impl Reader<'_> {
    pub(super) async fn read_fields(&mut self, selection: Selection) -> Loaded<FieldsView> {
        let roles = self.annotation.roles.clone();
        match selection {
            Selection::Window(_) => self.compare_with_baseline().await,
            Selection::Slowest(field) => {
                // The request selected nothing, because only the sample shows what counts as slow.
                let [_, all] = load_groups(self.store, self.id).await?;
                let view = compute(self.store, move || compare_slowest(&all, &field, &roles));
                view.await?.map_err(Status::Failed)
            }
            Selection::Matching(_) | Selection::Severe => {
                let groups = load_groups(self.store, self.id).await?;
                compute(self.store, move || compare_groups(&groups, &selection, &roles)).await
            }
        }
    }

    /// Unlike patterns, fields cannot be shown without their baseline.
    async fn compare_with_baseline(&mut self) -> Loaded<FieldsView> {
        let current = load_sample(self.store, self.id).await?;
        let baseline = self.load_baseline().await.map_err(|status| match status {
            Status::Failed(why) => Status::Failed(format!("the baseline is missing: {why}")),
            pending => pending,
        })?;
        compute(self.store, move || compare_windows(&current, &baseline)).await
    }
}
