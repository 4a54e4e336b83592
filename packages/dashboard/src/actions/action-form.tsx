/** A dialog that asks for an action's details, or just for a confirmation. Enter confirms it, Escape cancels it. */

import type { ReactNode } from "react";
import { Modal, type ModalProps } from "../parts/dialogs.js";
import { Button } from "../parts/fields.js";

export interface ActionFormProps extends ModalProps {
  /** The text of the confirm button. */
  readonly verb: ReactNode;
  readonly isHarmful?: boolean;
  readonly isBusy?: boolean;
  readonly onConfirm: () => void;
}

export function ActionForm(props: ActionFormProps) {
  const { verb, isHarmful = false, isBusy = false, onConfirm, children, ...modal } = props;
  return (
    <Modal {...modal}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          onConfirm();
        }}
      >
        {children}
        <div className="row modal-foot">
          <Button onClick={modal.onClose}>Cancel</Button>
          <button
            type="submit"
            className={isHarmful ? "harmful" : "primary"}
            disabled={isBusy}
            data-testid="action-confirm"
          >
            {verb}
          </button>
        </div>
      </form>
    </Modal>
  );
}
