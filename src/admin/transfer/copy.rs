//! The scan of a backup or an export. If the cluster keeps failing it, it may ask for less.

use super::session::Session;
use crate::error::Result;
use quorate_api::scan::{Page, Scan};
use quorate_api::{Failure, Level};
use quorate_client::CallOptions;
use std::sync::Arc;

/// One way to ask for a page.
#[derive(Clone, Copy)]
pub struct Demand {
    pub level: Level,
    pub partial: bool,
}

/// Passes all pages to `consume`, each with the demand that it has met. Once the retries of a page
/// are used up, the next demand holds for the rest of the scan.
pub fn pages(
    session: &Arc<Session>,
    scan: Scan,
    demands: Vec<Demand>,
    mut consume: impl FnMut(Page, Demand) -> Result<()>,
) -> Result<()> {
    let fetch = |scan, demands| session.runtime.spawn(page(Arc::clone(session), scan, demands));
    let mut next = Some(fetch(scan.clone(), demands));
    while let Some(fetching) = next {
        let (page, demands) = session.runtime.block_on(fetching)??;
        let met = demands[0];
        next = page.cursor.clone().map(|cursor| fetch(scan.at(cursor), demands));
        consume(page, met)?;
    }
    Ok(())
}

/// Also returns the demands that are left.
async fn page(
    session: Arc<Session>,
    mut scan: Scan,
    mut demands: Vec<Demand>,
) -> Result<(Page, Vec<Demand>), Failure> {
    let mut retries = session.retries();
    loop {
        scan.partial = demands[0].partial;
        let options = CallOptions { level: Some(demands[0].level), ..session.options.clone() };
        let failure = match session.client.scan(&scan, &options).await {
            Ok(page) => return Ok((page, demands)),
            Err(failure) => failure,
        };
        let Err(failure) = retries.after(failure).await else { continue };
        if demands.len() == 1 || matches!(failure, Failure::Invalid(_)) {
            return Err(failure);
        }
        demands.remove(0);
        if demands[0].partial {
            retries = session.retries();
        }
    }
}
